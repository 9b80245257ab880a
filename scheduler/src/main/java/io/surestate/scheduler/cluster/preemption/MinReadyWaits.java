package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Bounds the time for which the {@code minReady} of a service holds up another tenant's job or a reservation. The bound is the setting
 * {@code reserveAfter}, and counts from a time that the service's owner cannot change. Pure.
 */
final class MinReadyWaits {
    private MinReadyWaits() {}

    /** Returns the timestamp from which a job preempts the replicas that other tenants' services need. */
    static long end(ClusterState state, Job claimant) {
        JobStatus status = claimant.getStatus();
        long eligible = status.getEligibleClusterMillis();
        return after(
                state,
                LongStream.of(
                                JobFacts.queuedSince(claimant),
                                JobFacts.startedAt(claimant),
                                status.getReleasedMillis(),
                                claimant.getSpec().getNotBeforeMillis(),
                                eligible == 0 ? 0 : new ClusterTime(eligible).timestamp(state))
                        .max()
                        .orElseThrow());
    }

    /** Returns the same for a window of an advance reservation. */
    static long end(ClusterState state, Window window) {
        return after(state, window.start());
    }

    private static long after(ClusterState state, long since) {
        return state.meta().getFeatureLevel() < FeatureLevels.BOUNDED_MIN_READY
                ? Long.MAX_VALUE
                : since + state.meta().getSettings().getKeepRoomAfterMillis();
    }

    /** Returns the evictions in a form that the ledger accepts whatever {@code minReady} says. */
    static List<Eviction> forced(List<Eviction> evictions) {
        return evictions.stream()
                .map(eviction -> eviction.toBuilder().setIgnoreMinReady(true).build())
                .toList();
    }
}
