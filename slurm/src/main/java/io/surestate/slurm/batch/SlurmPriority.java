package io.surestate.slurm.batch;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.command.input.Values;
import io.surestate.slurm.SlurmMode;
import java.util.OptionalInt;

/** Converts priorities. In strict Slurm mode they are positive, and 0 means held; otherwise they are Surestate's own. */
public final class SlurmPriority {
    /** Strict mode shows this for a job of priority 0, so that the lowest priority is 1. */
    private static final int NEUTRAL = JobLimits.PRIORITY_ABSOLUTE_MAX + 1;

    private SlurmPriority() {}

    public static int shown(JobSpec spec, SlurmMode mode) {
        if (!mode.hasPositivePriorities()) {
            return spec.getPriority();
        }
        return spec.getHeld() ? 0 : NEUTRAL + spec.getPriority();
    }

    /** Returns the job's priority for the value of an option, within the allowed range, or empty if the value asks for a hold. */
    public static OptionalInt parse(String option, String text, SlurmMode mode) {
        if (text.equalsIgnoreCase("top")) {
            return OptionalInt.of(JobLimits.PRIORITY_ABSOLUTE_MAX);
        }
        if (!mode.hasPositivePriorities()) {
            return OptionalInt.of(SbatchJob.priority(option, text));
        }
        if (!text.matches("[0-9]{1,10}")) {
            throw Values.bad(option, text, "a whole number that is not negative");
        }
        long value = Long.parseLong(text);
        return value == 0
                ? OptionalInt.empty()
                : OptionalInt.of((int) Math.min(JobLimits.PRIORITY_ABSOLUTE_MAX, value - NEUTRAL));
    }
}
