package io.surestate.slurm.batch;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.SavedState;
import io.surestate.command.input.Times;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;

/** Translates the options that say what happens to a script after a stall, a failure or the loss of a node. */
final class RecoveryOptions {
    private RecoveryOptions() {}

    static void applyTo(JobSpec.Builder spec, SlurmOptions options) {
        options.get(JobOption.STALL_TIMEOUT, Times::stallMillis)
                .ifPresent(millis -> spec.getStallBuilder().setTimeoutMillis(millis));
        options.get(JobOption.STALL_PATTERN)
                .filter(pattern -> !pattern.isEmpty())
                .ifPresent(pattern -> {
                    if (!spec.hasStall()) {
                        options.refuse(JobOption.STALL_PATTERN, "--stall-timeout too");
                    }
                    spec.getStallBuilder().setPattern(pattern);
                });
        options.count(JobOption.ATTEMPTS.ifDeclared())
                .ifPresent(count -> spec.getRetryBuilder().setMaxAttempts(count));
        boolean retries = spec.getRetryOrBuilder().getMaxAttempts() > 1;
        if (retries && options.has(JobOption.NO_REQUEUE.ifDeclared())) {
            options.refuse(JobOption.ATTEMPTS.ifDeclared(), "1, with --no-requeue");
        }
        options.get(JobOption.SAVES_STATE.ifDeclared(), RecoveryOptions::savedState)
                .ifPresent(spec::setSavesState);
        if (retries || options.has(JobOption.REQUEUE.ifDeclared())) {
            spec.setOnLeaseEnd(LeaseEnd.LEASE_END_STOP);
        } else if (spec.hasSavesState() && options.has(JobOption.NO_REQUEUE.ifDeclared())) {
            spec.setOnLeaseEnd(LeaseEnd.LEASE_END_KEEP);
        }
    }

    /** A variable needs a value, so those that set a flag stand for none. */
    private static SavedState savedState(String option, String text) {
        return text.matches("(?i)|yes|true|1")
                ? SavedState.getDefaultInstance()
                : SavedState.newBuilder()
                        .setIntervalMillis(Times.saveIntervalMillis(option, text))
                        .build();
    }
}
