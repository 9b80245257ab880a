package io.surestate.slurm.batch;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.command.input.Values;
import java.util.OptionalInt;

/** Converts priorities. Slurm's are positive, and 0 means held. */
public final class SlurmPriority {
    /** This is shown for a job of priority 0, so that the lowest priority is 1. */
    private static final int NEUTRAL = JobLimits.PRIORITY_ABSOLUTE_MAX + 1;

    private SlurmPriority() {}

    public static int shown(JobSpec spec) {
        return spec.getHeld() ? 0 : NEUTRAL + spec.getPriority();
    }

    /** Returns the job's priority for the value of an option, within the allowed range, or empty if the value asks for a hold. */
    public static OptionalInt parse(String option, String text) {
        if (text.equalsIgnoreCase("top")) {
            return OptionalInt.of(JobLimits.PRIORITY_ABSOLUTE_MAX);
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
