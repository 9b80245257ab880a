package io.surestate.slurm.batch;

import io.surestate.api.Names;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.command.script.CallerLimits;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses which of the submitter's limits reach a job or a step. */
public final class PropagatedLimits {
    /** Login hosts allow a few megabytes, with which RDMA fails. */
    private static final String ONLY_ON_REQUEST = "MEMLOCK";

    private PropagatedLimits() {}

    /** Warns of a malformed {@code SLURM_UMASK}, in the environment or in {@code --export}. */
    static void checkUmask(SlurmOptions options, Submitter submitter) {
        String prefix = CallerLimits.UMASK_VARIABLE + "=";
        Stream.concat(
                        Stream.of(submitter.environment().getOrDefault(CallerLimits.UMASK_VARIABLE, "")),
                        ExportedEnvironment.items(options).stream()
                                .filter(item -> item.startsWith(prefix))
                                .map(item -> item.substring(prefix.length())))
                .filter(mask -> !mask.isEmpty() && !mask.matches(CallerLimits.UMASK))
                .forEach(mask -> submitter.warn(
                        "ignored: " + Names.message(CallerLimits.UMASK_VARIABLE, mask, "an octal number up to 0777")));
    }

    /** Returns the limits that {@code --propagate} selects, as the agent's scripts take them. */
    public static String of(CallerLimits limits, SlurmOptions options) {
        Optional<List<String>> named = options.get(JobOption.PROPAGATE, PropagatedLimits::names);
        return limits.soft().entrySet().stream()
                .filter(limit -> named.map(names -> names.contains(limit.getKey()))
                        .orElse(!limit.getKey().equals(ONLY_ON_REQUEST)))
                .map(limit -> limit.getKey() + ":" + limit.getValue() + (named.isPresent() ? "!" : ""))
                .collect(Collectors.joining(","));
    }

    static List<String> names(String option, String text) {
        List<String> names = Values.list(text.toUpperCase(Locale.ROOT).replace("RLIMIT_", ""));
        if (!names.stream().allMatch(name -> name.matches("ALL|NONE") || CallerLimits.NAMES.contains(name))) {
            throw Values.bad(option, text, "ALL, NONE, or some of " + String.join(",", CallerLimits.NAMES));
        }
        return names.isEmpty() || names.contains("ALL") ? CallerLimits.NAMES : names;
    }
}
