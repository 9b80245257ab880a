package io.surestate.cli.slurm.batch;

import io.surestate.api.Names;
import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.TaskGroup;
import io.surestate.cli.Caller;
import io.surestate.cli.input.ProcFiles;
import io.surestate.cli.input.Submitter;
import io.surestate.cli.input.Values;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The umask, soft limits and group that sbatch and srun pass on. Without {@code /proc}, there are none.
 *
 * @param umask in octal
 * @param soft by Slurm's names; a number or {@code unlimited}
 */
public record CallerLimits(Optional<String> umask, Map<String, String> soft, Optional<SubmitterIds> ids) {
    /** By Slurm's name, that in /proc/PID/limits. */
    private static final Map<String, String> LABELS = new TreeMap<>(Map.of(
            "AS",
            "address space",
            "CORE",
            "core file size",
            "CPU",
            "cpu time",
            "DATA",
            "data size",
            "FSIZE",
            "file size",
            "MEMLOCK",
            "locked memory",
            "NOFILE",
            "open files",
            "NPROC",
            "processes",
            "RSS",
            "resident set",
            "STACK",
            "stack size"));
    /** Login hosts allow a few megabytes, with which RDMA fails. */
    private static final String ONLY_ON_REQUEST = "MEMLOCK";

    private static final String UMASK_VARIABLE = "SLURM_UMASK";
    private static final String UMASK = "0?[0-7]{1,3}";

    /** Warns of a malformed {@code SLURM_UMASK}, in the environment or in {@code --export}. */
    static void checkUmask(SlurmOptions options, Submitter submitter) {
        String prefix = UMASK_VARIABLE + "=";
        Stream.concat(
                        Stream.of(submitter.environment().getOrDefault(UMASK_VARIABLE, "")),
                        ExportedEnvironment.items(options).stream()
                                .filter(item -> item.startsWith(prefix))
                                .map(item -> item.substring(prefix.length())))
                .filter(mask -> !mask.isEmpty() && !mask.matches(UMASK))
                .forEach(mask -> submitter.warn(
                        "ignored: " + Names.message(UMASK_VARIABLE, mask, "an octal number up to 0777")));
    }

    /** Lets the tasks have the group that the submitter chose with newgrp or sg. */
    public static void passGroup(Submitter submitter, TaskGroup.Builder group) {
        read(submitter.caller(), submitter.environment()).ids().ifPresent(ids -> ids.addTo(group));
    }

    public static CallerLimits read(Caller caller, Map<String, String> environment) {
        return parse(
                ProcFiles.read(caller, "self/status").orElse(""),
                ProcFiles.read(caller, "self/limits").orElse(""),
                environment);
    }

    static CallerLimits parse(String status, String limits, Map<String, String> environment) {
        Map<String, String> soft = new TreeMap<>();
        LABELS.forEach((name, label) ->
                find("Max " + label + " +([0-9]+|unlimited)", limits).ifPresent(value -> soft.put(name, value)));
        // The launcher of ssctl saves it, because Java raises it.
        find("([0-9]+|unlimited)$", environment.getOrDefault("SURESTATE_CALLER_NOFILE", ""))
                .ifPresent(value -> soft.put("NOFILE", value));
        return new CallerLimits(
                find("(" + UMASK + ")$", environment.getOrDefault(UMASK_VARIABLE, ""))
                        .or(() -> find("Umask:\\s*([0-7]+)", status)),
                soft,
                find("Uid:\\s*([0-9]+)", status)
                        .flatMap(uid -> find("Gid:\\s*([0-9]+)", status)
                                .map(gid -> new SubmitterIds(Long.parseLong(uid), Long.parseLong(gid)))));
    }

    private static Optional<String> find(String line, String text) {
        return Pattern.compile("^" + line, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .findFirst()
                .map(match -> match.group(1));
    }

    /** Those that {@code --propagate} selects, as the agent's scripts take them. */
    public String propagated(SlurmOptions options) {
        Optional<List<String>> named = options.get("propagate", CallerLimits::names);
        return soft.entrySet().stream()
                .filter(limit -> named.map(names -> names.contains(limit.getKey()))
                        .orElse(!limit.getKey().equals(ONLY_ON_REQUEST)))
                .map(limit -> limit.getKey() + ":" + limit.getValue() + (named.isPresent() ? "!" : ""))
                .collect(Collectors.joining(","));
    }

    static List<String> names(String option, String text) {
        List<String> names = Values.list(text.toUpperCase(Locale.ROOT).replace("RLIMIT_", ""));
        if (!names.stream().allMatch(name -> name.matches("ALL|NONE") || LABELS.containsKey(name))) {
            throw Values.bad(option, text, "ALL, NONE, or some of " + String.join(",", LABELS.keySet()));
        }
        return names.isEmpty() || names.contains("ALL") ? List.copyOf(LABELS.keySet()) : names;
    }
}
