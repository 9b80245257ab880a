package io.surestate.command.script;

import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.Caller;
import io.surestate.command.input.ProcFiles;
import io.surestate.command.input.Submitter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Holds the umask, soft limits and group that a submission passes on. Without {@code /proc}, there are none.
 *
 * @param umask is in octal
 * @param soft maps Slurm's names to a number or {@code unlimited}
 */
public record CallerLimits(Optional<String> umask, Map<String, String> soft, Optional<SubmitterIds> ids) {
    /** This maps Slurm's name of each limit to its label in /proc/PID/limits. */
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

    private static final Map<String, Pattern> LINES = new ConcurrentHashMap<>();

    /** These are the names of all limits, as Slurm has them. */
    public static final List<String> NAMES = List.copyOf(LABELS.keySet());

    public static final String UMASK_VARIABLE = "SLURM_UMASK";
    public static final String UMASK = "0?[0-7]{1,3}";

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

    public static CallerLimits parse(String status, String limits, Map<String, String> environment) {
        Map<String, String> soft = new TreeMap<>();
        LABELS.forEach((name, label) ->
                find("Max " + label + " +([0-9]+|unlimited)", limits).ifPresent(value -> soft.put(name, value)));
        // The launcher of ssctl saves the limit on open files, because Java raises it.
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
        return LINES.computeIfAbsent(line, _ -> Pattern.compile("^" + line, Pattern.MULTILINE))
                .matcher(text)
                .results()
                .findFirst()
                .map(match -> match.group(1));
    }
}
