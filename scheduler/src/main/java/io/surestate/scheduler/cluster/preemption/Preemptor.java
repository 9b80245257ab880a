package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.backfill.DeferredReclaims;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.DisruptionBudgets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Preempts gangs for advance reservations, to reclaim guaranteed quota, by priority within a tenant, and by class. It knows when its next
 * turn is. A {@link PreemptionTurn} goes through the claimants, {@link ClaimSearch} tries the {@link PreemptionRights} of each, and {@link
 * VictimSearch} chooses among what those allow. Not thread-safe.
 */
public final class Preemptor {
    /** While jobs keep starting, preemption gets a turn this often. It also waits so long after a turn in vain. */
    private static final long INTERVAL_MILLIS = 500;

    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final RunningGangs running;
    private final DeferredReclaims deferred;
    private final SlowVictims slow;
    private final FailedClaims failedStarts;
    private final FailedClaims failedGrowth;
    private final DefaultScheduler withAll;
    private final DefaultScheduler withSome;

    private Optional<FutureViews> views = Optional.empty();
    private BlockedPreemptions blocked = BlockedPreemptions.NONE;
    private ClusterTime notBefore = ClusterTime.ZERO;
    private ClusterTime dueAt = ClusterTime.NEVER;

    public Preemptor(UsageTracker tracker, PendingJobs pending, DeferredReclaims deferred) {
        this.deferred = deferred;
        this.tracker = tracker;
        this.pending = pending;
        this.running = new RunningGangs(tracker);
        this.slow = new SlowVictims(tracker);
        this.failedStarts = new FailedClaims(tracker);
        this.failedGrowth = new FailedClaims(tracker);
        this.withAll = tracker.probing();
        this.withSome = tracker.probing();
    }

    /** Asks for a turn, after a change that may have made a preemption possible. */
    public void reconsider(ClusterTime now) {
        if (!tracker.tree().created().isEmpty()
                || tracker.rules().hasPreemption()
                || !tracker.state().nominatedJobs().isEmpty()
                || !tracker.state().policy().reservations().isEmpty()) {
            dueAt = dueAt.min(notBefore.max(now));
        }
    }

    /** Returns when the next turn is, or {@link ClusterTime#NEVER} if none is wanted. */
    public ClusterTime dueAt() {
        return dueAt;
    }

    /** Returns whether starts have kept it from its turn for a whole interval. */
    public boolean isOverdue(ClusterTime now) {
        return !dueAt.plus(INTERVAL_MILLIS).isAfter(now);
    }

    /** Waits an interval, because the ledger has refused a plan. */
    public void backOff(ClusterTime now) {
        schedule(now.plus(INTERVAL_MILLIS), false);
    }

    private void schedule(ClusterTime next, boolean wanted) {
        notBefore = next;
        dueAt = wanted || !dueAt.equals(ClusterTime.NEVER) ? next : dueAt;
    }

    /**
     * Takes the turn that is due. It evicts the jobs of other tenants from the nodes of windows that have begun. Otherwise it makes room
     * for a job whose victims do not stop, for the first of these gangs that lack tasks for a restart in place, or else for queued jobs.
     */
    public List<GangPlacement> forStarts(OpenNodes open, NodeSignals signals, List<JobEntry> restarting) {
        dueAt = ClusterTime.NEVER;
        List<GangPlacement> evictions = clearReservedNodes(open.calendar());
        if (!evictions.isEmpty()) {
            schedule(open.now(), true);
            return evictions;
        }
        List<GangPlacement> gangs = turn(open, signals, failedStarts, turn -> {
            slow.claimants(open).forEach(turn::offerAgain);
            restarting.forEach(turn::offerRestart);
            turn.offerBlockedJobs();
        });
        gangs.stream()
                .map(GangPlacement::getJobUid)
                .filter(uid -> !tracker.state().nominatedFor(uid).isEmpty())
                .forEach(slow::turned);
        schedule(gangs.isEmpty() ? open.now().plus(INTERVAL_MILLIS) : open.now(), false);
        return gangs;
    }

    /** Places or makes room for these tenants' queued jobs that are within a guarantee, also for those that no pass has tried. */
    public List<GangPlacement> forGuaranteedStarts(OpenNodes open, NodeSignals signals, Predicate<String> tenants) {
        return turn(open, signals, failedStarts, turn -> turn.offerGuaranteedJobs(tenants));
    }

    /**
     * Reclaims what the guarantee covers for the first of these running gangs that can grow by it.
     *
     * @param delayed tells by its uid whether a gang must not yet take what is free
     */
    public List<GangPlacement> forGrowth(OpenNodes open, List<JobEntry> growing, Predicate<String> delayed) {
        return turn(
                open,
                NodeSignals.NONE,
                failedGrowth,
                turn -> growing.forEach(entry ->
                        turn.offerGrowth(entry, delayed.test(entry.job().getUid()))));
    }

    private List<GangPlacement> turn(
            OpenNodes open, NodeSignals signals, FailedClaims failed, Consumer<PreemptionTurn> offers) {
        failed.beginTurn();
        PreemptionTurn turn = new PreemptionTurn(this, open, signals, failed);
        offers.accept(turn);
        if (turn.mustBeRepeated()) {
            tracker.memory().changed(Change.RESERVED);
            failed.continueRound();
            turn = new PreemptionTurn(this, open, signals, failed);
            offers.accept(turn);
        }
        List<GangPlacement> gangs = turn.finish();
        if (!gangs.isEmpty()) {
            schedule(open.now(), true);
        } else if (failed.isUnfinished()) {
            dueAt = dueAt.min(open.now().plus(INTERVAL_MILLIS));
        }
        return gangs;
    }

    private List<GangPlacement> clearReservedNodes(ReservationCalendar calendar) {
        DisruptionBudgets budgets = new DisruptionBudgets(tracker.state());
        List<GangPlacement> gangs = Intruders.evict(tracker, calendar, budgets);
        blocked = blocked.with(BlockedPreemptions.RESERVATIONS, budgets.shortfalls());
        if (!budgets.shortfalls().isEmpty()) {
            calendar.active()
                    .forEach(window -> protectionEnds(MinReadyWaits.end(tracker.state(), window), calendar.now()));
        }
        return gangs;
    }

    PendingJobs pending() {
        return pending;
    }

    /** Begins a plan at this timestamp, which costs time in proportion to the running gangs. */
    PreemptionPlan beginPlan(long now) {
        List<RunningGang> gangs = running.list(now);
        gangs.forEach(gang -> protectionEnds(gang.protectedUntil, now));
        views = Optional.of(
                new FutureViews(tracker.state(), tracker.nodes(), tracker.overdue(now), true, Set.of(), views));
        return new PreemptionPlan(tracker, gangs, views.get(), withAll, withSome);
    }

    /** Records the replicas for which a job's preemption waits at this timestamp, which may be none. */
    void block(Job job, Map<String, Integer> shortfalls, long now) {
        blocked = blocked.with(job.getUid(), shortfalls);
        if (!shortfalls.isEmpty()) {
            protectionEnds(MinReadyWaits.end(tracker.state(), job), now);
        }
    }

    /** Records the nodes that a job can reclaim after a minimum run time, if there are any. */
    void defer(Job job, Optional<BackfillReservation> reclaim) {
        deferred.found(job.getUid(), reclaim);
    }

    private void protectionEnds(long end, long now) {
        tracker.memory().expectBy(Change.PROTECTION, end, now);
    }

    public BlockedPreemptions blocked() {
        return blocked;
    }

    /** Forgets a job that is no longer queued. */
    public void forget(String uid) {
        blocked = blocked.without(uid);
        deferred.found(uid, Optional.empty());
    }
}
