package io.surestate.slurm.batch;

import io.surestate.api.Dependency;
import io.surestate.api.Names;
import io.surestate.api.TimeLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.command.CliException;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.Optional;

/** Translates the options that decide how long a job waits: its minimum time, its priority, and what a failed dependency does. */
final class WaitOptions {
    private WaitOptions() {}

    /** Applies the options. The spec must already have its other times and its dependencies. */
    static void applyTo(JobSpec.Builder spec, SlurmOptions options, Submitter submitter) {
        options.get(JobOption.TIME_MIN, Times::limitMillis).ifPresent(spec::setMinTimeLimitMillis);
        checkTimes(spec, options, submitter.now().toInstant().toEpochMilli());
        if (spec.getMinTimeLimitMillis() == spec.getTimeLimitMillis()) {
            spec.clearMinTimeLimitMillis();
        }
        options.get(JobOption.PRIORITY, SlurmPriority::parse)
                .ifPresent(priority -> priority.ifPresentOrElse(spec::setPriority, () -> spec.setHeld(true)));
        Optional<Boolean> kills = options.get(JobOption.KILL_ON_INVALID_DEP.ifDeclared(), WaitOptions::yesOrNo);
        if (!Dependency.listOf(spec.getDependencies()).isEmpty() && !kills.orElse(false)) {
            spec.getDependenciesBuilder().setKeepPending(true);
        }
    }

    /** The servers check this too, but scripts look for Slurm's words. */
    private static void checkTimes(JobSpec.Builder spec, SlurmOptions options, long nowMillis) {
        long least = spec.getMinTimeLimitMillis();
        if (spec.getTimeLimitMillis() != 0 && least > spec.getTimeLimitMillis()) {
            throw invalid(true, "--time-min", options.get(JobOption.TIME_MIN).orElse(""), "at most --time");
        }
        if (spec.getDeadlineMillis() != 0 && spec.getDeadlineMillis() < spec.getNotBeforeMillis()) {
            throw CliException.refused("INVALID_ARGUMENT: Incompatible begin and deadline time specification: "
                    + Names.message(
                            "deadline",
                            options.get(JobOption.DEADLINE).orElse(""),
                            "later than the earliest start, which is --begin"));
        }
        long earliestEnd = Math.max(nowMillis, spec.getNotBeforeMillis()) + TimeLimits.shortest(spec);
        if (spec.getDeadlineMillis() != 0 && spec.getDeadlineMillis() <= earliestEnd) {
            throw invalid(
                    least != 0,
                    "deadline",
                    options.get(JobOption.DEADLINE).orElse(""),
                    "later than the earliest start plus " + (least != 0 ? "--time-min" : "--time"));
        }
    }

    private static CliException invalid(boolean ofMinimum, String option, String value, String expected) {
        return CliException.refused("INVALID_ARGUMENT: "
                + (ofMinimum ? "Invalid time-min specification: " : "Requested time limit is invalid: ")
                + Names.message(option, value, expected));
    }

    private static boolean yesOrNo(String option, String text) {
        if (!text.matches("(?i)yes|no")) {
            throw Values.bad(option, text, "yes or no");
        }
        return text.equalsIgnoreCase("yes");
    }
}
