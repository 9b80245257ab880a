package io.surestate.slurm.migrate;

import java.util.Locale;

/** Reads the PreemptMode of a partition or a QOS whose jobs another could preempt. */
final class PreemptMode {
    private static final String KEY = "preemptmode";

    private PreemptMode() {}

    /** Reports a mode other than REQUEUE, once. */
    static boolean allowsPreemption(SlurmConfFile conf, Entry victim) {
        String own = victim.peek(KEY).toLowerCase(Locale.ROOT);
        String mode = own.matches("|cluster") ? conf.peek(KEY) : own;
        if (mode.matches("|off")) {
            return false;
        }
        if (!mode.equals("requeue") && !victim.hasReported(KEY)) {
            victim.report(KEY, mode, "A preempted job is queued again.");
        }
        return true;
    }
}
