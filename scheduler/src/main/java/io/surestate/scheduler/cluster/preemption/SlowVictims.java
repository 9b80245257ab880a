package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.StoppingTask;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Knows which nominated jobs should turn to other victims, because their own do not stop. Not thread-safe. */
final class SlowVictims {
    private static final int DOUBLINGS_MAX = 6;

    private final UsageTracker tracker;

    /** Counts how often each nominated job has turned to other victims. If none stops, its wait doubles, so that it spares most. */
    private final Map<String, Integer> turns = new TreeMap<>();

    SlowVictims(UsageTracker tracker) {
        this.tracker = tracker;
    }

    /** Returns the jobs that have waited long enough for an overdue task, the oldest first. */
    List<JobEntry> claimants(OpenNodes open) {
        ClusterState state = tracker.state();
        turns.keySet().removeIf(uid -> state.nominatedFor(uid).isEmpty());
        return state.nominatedJobs().stream()
                .flatMap(uid -> state.job(uid).stream())
                .filter(entry ->
                        JobFacts.isOwn(entry.job()) && (entry.state() == JobState.NOMINATED || entry.awaitsGrowth()))
                .filter(entry -> hasWaited(entry.job(), open))
                .toList();
    }

    private boolean hasWaited(Job job, OpenNodes open) {
        ClusterState state = tracker.state();
        if (!tracker.stops().holdUp(state, job.getUid(), open.now())) {
            return false;
        }
        long patience = StoppingTask.OVERDUE_MILLIS << Math.min(DOUBLINGS_MAX, turns.getOrDefault(job.getUid(), 0));
        long until = state.nominatedFor(job.getUid()).getFirst().getCreatedMillis() + patience;
        tracker.memory().expectBy(Change.PROTECTION, until, open.calendar().now());
        return until <= open.calendar().now();
    }

    void turned(String uid) {
        turns.merge(uid, 1, Integer::sum);
    }
}
