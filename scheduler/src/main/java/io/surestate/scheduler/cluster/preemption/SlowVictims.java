package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.StoppingTask;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** Knows which stopping tasks are overdue, and which nominated jobs should turn to other victims for that. Not thread-safe. */
final class SlowVictims {
    private static final int DOUBLINGS_MAX = 6;

    private final UsageTracker tracker;
    private final LongConsumer reconsiderAt;

    /** Counts how often each nominated job has turned to other victims. If none stops, its wait doubles, so that it spares most. */
    private final Map<String, Integer> turns = new TreeMap<>();

    /** @param reconsiderAt takes the timestamps at which the answers change */
    SlowVictims(UsageTracker tracker, LongConsumer reconsiderAt) {
        this.tracker = tracker;
        this.reconsiderAt = reconsiderAt;
    }

    /** Returns the allocations of the overdue tasks, as if those ran on. */
    List<Allocation> overdue(long now) {
        ClusterState state = tracker.state();
        if (state.counts().allocations() == tracker.counted().size()) {
            return List.of();
        }
        return StoppingTask.all(state).stream()
                .filter(task -> hasCome(task.overdueAt().timestamp(state), now))
                .map(task -> task.allocation().toBuilder()
                        .setState(AllocationState.ALLOCATION_STATE_BOUND)
                        .build())
                .toList();
    }

    /** Returns the jobs that have waited long enough for an overdue task, the oldest first. */
    List<JobEntry> claimants(long now) {
        ClusterState state = tracker.state();
        turns.keySet().removeIf(uid -> state.nominatedFor(uid).isEmpty());
        return state.nominatedJobs().stream()
                .flatMap(uid -> state.job(uid).stream())
                .filter(entry ->
                        JobFacts.isOwn(entry.job()) && (entry.state() == JobState.NOMINATED || entry.awaitsGrowth()))
                .filter(entry -> hasWaited(entry.job().getUid(), now))
                .toList();
    }

    private boolean hasWaited(String uid, long now) {
        ClusterState state = tracker.state();
        long patience = StoppingTask.OVERDUE_MILLIS << Math.min(DOUBLINGS_MAX, turns.getOrDefault(uid, 0));
        return hasCome(state.nominatedFor(uid).get(0).getCreatedMillis() + patience, now)
                && StoppingTask.awaitedBy(state, uid).stream()
                        .anyMatch(task -> hasCome(task.overdueAt().timestamp(state), now));
    }

    private boolean hasCome(long timestamp, long now) {
        if (timestamp > now) {
            reconsiderAt.accept(timestamp);
        }
        return timestamp <= now;
    }

    void turned(String uid) {
        turns.merge(uid, 1, Integer::sum);
    }
}
