package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.backfill.DeferredReclaims;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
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
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Preempts gangs for advance reservations, to reclaim guaranteed quota, by priority within a tenant, and by class. A {@link PreemptionTurn}
 * goes through the claimants, {@link PreemptionRights} says what each may take, and {@link VictimSearch} chooses among that. Not thread-safe.
 */
public final class Preemptor {
    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final RunningGangs running;
    private final DeferredReclaims deferred;
    private final FailedClaims failedStarts;
    private final FailedClaims failedGrowth;
    private final DefaultScheduler withAll = DefaultScheduler.probing();
    private final DefaultScheduler withSome = DefaultScheduler.probing();
    private Optional<FutureViews> views = Optional.empty();
    private BlockedPreemptions blocked = BlockedPreemptions.NONE;
    private long protectedUntil = Long.MAX_VALUE;
    private long blockedUntil = Long.MAX_VALUE;

    /**
     * The result of a turn.
     *
     * @param unfinished whether it left claimants untried
     */
    public record Turn(List<GangPlacement> gangs, boolean unfinished) {}

    public Preemptor(UsageTracker tracker, PendingJobs pending, DeferredReclaims deferred) {
        this.deferred = deferred;
        this.tracker = tracker;
        this.pending = pending;
        this.running = new RunningGangs(tracker);
        this.failedStarts = new FailedClaims(tracker);
        this.failedGrowth = new FailedClaims(tracker);
    }

    public BlockedPreemptions blocked() {
        return blocked;
    }

    /** Forgets that the job's preemption is blocked. */
    public void forget(String uid) {
        blocked = blocked.without(uid);
        deferred.found(uid, Optional.empty());
    }

    /** Returns the timestamp at which the next minimum run time or wait for {@code minReady} ends that may be in a claimant's way, or {@link Long#MAX_VALUE}. */
    public long protectedUntil() {
        return Math.min(protectedUntil, blockedUntil);
    }

    /** Has all claimants searched again if such a time has ended by this timestamp. */
    public void endProtection(long now) {
        if (protectedUntil() <= now) {
            protectedUntil = Long.MAX_VALUE;
            blockedUntil = Long.MAX_VALUE;
            tracker.released();
        }
    }

    /** Evicts the jobs of other tenants from the nodes of windows that have begun. */
    public List<GangPlacement> clearReservedNodes(ReservationCalendar calendar) {
        DisruptionBudgets budgets = new DisruptionBudgets(tracker.state());
        List<GangPlacement> gangs = Intruders.evict(tracker, calendar, budgets);
        blocked = blocked.with(BlockedPreemptions.RESERVATIONS, budgets.shortfalls());
        if (!budgets.shortfalls().isEmpty()) {
            calendar.active().forEach(window -> blockUntil(MinReadyWaits.end(tracker.state(), window), calendar.now()));
        }
        return gangs;
    }

    private void block(Job job, Map<String, Integer> shortfalls, long now) {
        blocked = blocked.with(job.getUid(), shortfalls);
        if (!shortfalls.isEmpty()) {
            blockUntil(MinReadyWaits.end(tracker.state(), job), now);
        }
    }

    private void blockUntil(long end, long now) {
        if (end > now) {
            blockedUntil = Math.min(blockedUntil, end);
        }
    }

    /** Makes room for the first of these gangs that lack tasks for a restart in place, or else for queued jobs. */
    public Turn forStarts(OpenNodes open, NodeSignals signals, List<JobEntry> restarting) {
        PreemptionTurn turn = turn(open, signals, failedStarts);
        for (JobEntry entry : restarting) {
            Job job = entry.job();
            List<Allocation> kept = List.copyOf(tracker.state().nominatedFor(job.getUid()));
            // A gang starts on its suspect nodes again within seconds unless others are free, so it stops no job to
            // avoid them.
            if (job.getStatus().getRestart().getSuspectNodesCount() == 0
                    && turn.acceptsMore()
                    && turn.mayPreempt(job.getTenant())) {
                turn.offer(
                        job.getUid(),
                        job,
                        () -> Claimant.replacing(tracker, job, kept),
                        Claimant.leastTask(tracker, job),
                        any -> true);
            }
        }
        turn.offerBlockedJobs();
        return new Turn(turn.finish(), failedStarts.isUnfinished());
    }

    /** Places or makes room for these tenants' queued jobs that are within a guarantee, also for those that no pass has tried. */
    public Turn forGuaranteedStarts(OpenNodes open, NodeSignals signals, Predicate<String> tenants) {
        PreemptionTurn turn = turn(open, signals, failedStarts);
        turn.offerGuaranteedJobs(tenants);
        return new Turn(turn.finish(), failedStarts.isUnfinished());
    }

    /**
     * Reclaims what the guarantee covers for the first of these running gangs that can grow by it.
     *
     * @param delayed tells by its uid whether a gang must not yet take what is free
     */
    public Turn forGrowth(Supplier<OpenNodes> open, List<JobEntry> growing, Predicate<String> delayed) {
        List<JobEntry> owed = growing.stream()
                .filter(entry -> Claimant.mayGrowWithinGuarantee(tracker, entry.job()))
                .toList();
        if (owed.isEmpty()) {
            return new Turn(List.of(), false);
        }
        OpenNodes nodes = open.get();
        PreemptionTurn turn = turn(nodes, NodeSignals.NONE, failedGrowth);
        for (JobEntry entry : owed) {
            Job job = entry.job();
            if (turn.acceptsMore()) {
                turn.offer(
                        List.of(
                                job.getUid(),
                                job.getGeneration(),
                                nodes.domainWait(job).isActive()),
                        job,
                        () -> Claimant.growing(tracker, entry, nodes.calendar().now()),
                        Claimant.leastTask(tracker, job),
                        found -> !found.victims().gangs().isEmpty() || !delayed.test(job.getUid()));
            }
        }
        return new Turn(turn.finish(), failedGrowth.isUnfinished());
    }

    private PreemptionTurn turn(OpenNodes open, NodeSignals signals, FailedClaims failed) {
        return new PreemptionTurn(
                open,
                signals,
                pending,
                failed,
                deferred,
                () -> plan(open.calendar().now()),
                (job, shortfalls) -> block(job, shortfalls, open.calendar().now()));
    }

    private PreemptionPlan plan(long now) {
        List<RunningGang> gangs = running.list(now);
        protectedUntil = gangs.stream()
                .mapToLong(gang -> gang.protectedUntil)
                .filter(until -> until > now)
                .min()
                .orElse(Long.MAX_VALUE);
        FutureViews next = new FutureViews(tracker.state(), tracker.nodes(), List.of(), true, Set.of(), views);
        views = Optional.of(next);
        return new PreemptionPlan(tracker, gangs, next, withAll, withSome);
    }
}
