package io.surestate.scheduler.cluster;

import io.surestate.api.v1.GangPlacement;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.preemption.BlockedPreemptions;
import io.surestate.scheduler.cluster.preemption.Preemptor;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import java.util.List;

/** The phase that makes room by preemption. It decides when {@link Preemptor} gets a turn. Times are cluster time. Not thread-safe. */
final class Preemptions {
    /** While jobs keep starting, preemption gets a turn this often. It also waits so long after a failed attempt. */
    private static final long INTERVAL_MILLIS = 500;

    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final Preemptor preemptor;
    private final GrowthDelays growthDelays;

    private boolean wanted;
    private long nextTurnAt;

    Preemptions(UsageTracker tracker, PendingJobs pending, GrowthDelays growthDelays) {
        this.tracker = tracker;
        this.pending = pending;
        this.preemptor = new Preemptor(tracker, pending);
        this.growthDelays = growthDelays;
    }

    /** Notes a change after which a preemption may be possible. */
    void reconsider() {
        wanted |= !tracker.tree().created().isEmpty()
                || tracker.rules().hasPreemption()
                || !tracker.state().policy().reservations().isEmpty();
    }

    /** Returns when the next turn is, or {@link Long#MAX_VALUE} if none is wanted. */
    long dueMillis() {
        return wanted ? nextTurnAt : Long.MAX_VALUE;
    }

    boolean isDue(Phase.Input input) {
        return dueMillis() <= input.clusterMillis();
    }

    /** Returns whether starts have kept preemption from its turn for a whole interval. */
    boolean isOverdue(Phase.Input input) {
        return input.followsStart() && dueMillis() <= input.clusterMillis() - INTERVAL_MILLIS;
    }

    List<GangPlacement> preempt(Phase.Input input) {
        List<GangPlacement> cleared = preemptor.clearReservedNodes(input.calendar());
        List<GangPlacement> gangs = cleared.isEmpty()
                ? pending.dequeue(preemptor.preempt(input.calendar(), input.head()).stream()
                        .toList())
                : cleared;
        growthDelays.preempting(tracker.state(), gangs, input.clusterMillis());
        wanted = !gangs.isEmpty() || preemptor.isUnfinished();
        nextTurnAt = input.clusterMillis() + (gangs.isEmpty() ? INTERVAL_MILLIS : 0);
        return gangs;
    }

    /** Waits an interval, because the ledger has refused a plan. */
    void backOff(long now) {
        nextTurnAt = now + INTERVAL_MILLIS;
    }

    void forget(String uid) {
        preemptor.forget(uid);
    }

    BlockedPreemptions blocked() {
        return preemptor.blocked();
    }
}
