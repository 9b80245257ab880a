package io.surestate.slurm.batch;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.SavedState;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Times;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.statemachine.decision.FeatureLevels;

/** Translates the options that say what happens to a script after a stall, a failure or the loss of a node. */
final class RecoveryOptions {
    private RecoveryOptions() {}

    static void applyTo(
            JobSpec.Builder spec, SlurmOptions options, SbatchJob.ClusterFacts cluster, Submitter submitter) {
        options.get("stall-timeout", Times::stallMillis)
                .ifPresent(millis -> spec.getStallBuilder().setTimeoutMillis(millis));
        options.get("stall-pattern").filter(pattern -> !pattern.isEmpty()).ifPresent(pattern -> {
            if (!spec.hasStall()) {
                options.refuse("stall-pattern", "--stall-timeout too");
            } else if (cluster.featureLevel() < FeatureLevels.SAVED_STATE) {
                options.refuse("stall-pattern", "a cluster at feature level " + FeatureLevels.SAVED_STATE);
            }
            spec.getStallBuilder().setPattern(pattern);
        });
        options.count("attempts").ifPresent(count -> spec.getRetryBuilder().setMaxAttempts(count));
        boolean retries = spec.getRetryOrBuilder().getMaxAttempts() > 1;
        if (retries && options.has("no-requeue")) {
            options.refuse("attempts", "1, with --no-requeue");
        }
        options.get("saves-state", RecoveryOptions::savedState).ifPresent(saved -> {
            if (cluster.featureLevel() < FeatureLevels.SAVED_STATE) {
                submitter.warn("--saves-state is ignored below feature level " + FeatureLevels.SAVED_STATE);
            } else {
                spec.setSavesState(saved);
            }
        });
        if (retries || options.has("requeue")) {
            spec.setOnLeaseEnd(LeaseEnd.LEASE_END_STOP);
        } else if (spec.hasSavesState() && options.has("no-requeue")) {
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
