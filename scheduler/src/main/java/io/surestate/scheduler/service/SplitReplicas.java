package io.surestate.scheduler.service;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobPlacement;
import io.surestate.api.v1.ReplicaState;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.summary.JobPlacements;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the replicas that have more domains than they need, and whether a new one would have fewer. Both take a search, so it keeps
 * its answers for a short time. Times are cluster time. Not thread-safe.
 */
final class SplitReplicas {
    private static final long KEPT_MILLIS = 2_000;

    private JobPlacements placements = new JobPlacements();
    private UsageTracker tracker = new UsageTracker(new DecayedUsage(1));
    private DefaultScheduler scheduler = DefaultScheduler.probing();
    private final Map<String, Optional<JobPlacement>> splits = new TreeMap<>();
    private final Map<String, Boolean> rooms = new TreeMap<>();
    private long expiresMillis = Long.MIN_VALUE;

    /** Forgets the answers if they are too old. The caller does this before each plan. */
    void advance(long nowMillis) {
        if (nowMillis >= expiresMillis) {
            expiresMillis = nowMillis + KEPT_MILLIS;
            forgetUnusedStates();
            splits.clear();
            rooms.clear();
        }
    }

    /** Each search keeps the last state that it saw, which only pays while further searches follow. */
    private void forgetUnusedStates() {
        if (splits.isEmpty()) {
            placements = new JobPlacements();
        }
        if (rooms.isEmpty()) {
            tracker = new UsageTracker(new DecayedUsage(1));
            scheduler = DefaultScheduler.probing();
        }
    }

    /** Returns the placement of a running replica if it is split. */
    Optional<JobPlacement> split(ClusterState state, ObservedReplica replica) {
        return replica.job()
                .filter(entry -> entry.tasks().size() > 1
                        && entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                        && !replica.is(ReplicaState.REPLICA_STATE_STOPPING))
                .flatMap(entry -> splits.computeIfAbsent(
                        entry.job().getUid() + "/" + entry.job().getStatus().getAttempt(),
                        first -> placements
                                .of(state, entry.job(), List.copyOf(entry.tasks()))
                                .filter(JobPlacement::getSplit)));
    }

    /** Returns whether a replica like this one fits on the fewest domains now, and takes nothing that is reserved for others. */
    boolean hasRoom(ClusterState state, Job replica, BackfillReservations backfill, long nowMillis) {
        return rooms.computeIfAbsent(replica.getUid(), first -> {
            long now = new ClusterTime(nowMillis).timestamp(state);
            tracker.follow(state, now);
            List<Window> closed = OpenNodes.at(tracker, now).closedTo(replica.getTenant(), JobFacts.limit(replica));
            PendingGang gang = tracker.fewestDomains()
                    .limit(Claimant.migrating(tracker, replica).gang(), 1);
            scheduler.show(PlacementViews.of(state, NodeSignals.NONE));
            return !scheduler
                    .probe(gang, tracker.imex().narrow(state, replica, OpenNodes.outside(closed, backfill)))
                    .isEmpty();
        });
    }
}
