package io.surestate.cli.simulate;

import io.surestate.sim.batch.QueueOutcome;
import io.surestate.sim.batch.Replayed;
import io.surestate.sim.nodes.GangOutcome;
import java.util.Optional;

/**
 * The results of one queue policy.
 *
 * @param backfill empty for a user's scheduler
 * @param model what decided the starts: {@code simple}, {@code servers} or {@code external}
 * @param outcome the mean over all replays
 * @param dropped jobs of the trace that were not replayed
 * @param gangs placement statistics, the mean over all replays; empty if GPUs are only counted
 * @param first of the replays, for curves
 */
@SuppressWarnings("OptionalUsedAsFieldOrParameterType")
record QueueRow(
        String policy,
        String backfill,
        String model,
        QueueOutcome outcome,
        long dropped,
        Optional<GangOutcome> gangs,
        Replayed first) {
    /** Returns a short display name. */
    String label() {
        return backfill.isEmpty() ? policy : policy + ", " + backfill;
    }
}
