package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.pending.DomainWait;
import io.surestate.scheduler.cluster.pending.SuspectNodes;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.jobclass.JobGrant;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adds tasks and spares to running gangs. They yield to pending jobs of equal or higher priority until those have waited
 * for {@code reserveAfter}, and then to the backfill reservation. Not thread-safe.
 */
final class Growth {
    private static final int GANGS_PER_TURN = 64;

    private final UsageTracker tracker;
    private final DefaultScheduler scheduler;
    private final PlanBackoff backoff;
    private final BrokenSliceRelease brokenSlices;
    private final GrowthDelays delays = new GrowthDelays();
    /** Holds the last gang of the previous turn. If it is empty, the next turn begins with the first gang. */
    private Optional<PendingJob> cursor = Optional.empty();

    private long wakeAt = Long.MAX_VALUE;
    /** Holds the timestamp at which the first delay ends, of all turns since the first gang had one. */
    private long delayedUntil = Long.MAX_VALUE;

    Growth(UsageTracker tracker, DefaultScheduler scheduler, PlanBackoff backoff, BrokenSliceRelease brokenSlices) {
        this.tracker = tracker;
        this.scheduler = scheduler;
        this.backoff = backoff;
        this.brokenSlices = brokenSlices;
    }

    /** Returns the timestamp at which to call {@link #grow} again even if nothing changes. */
    long wakeAt() {
        return Math.min(wakeAt, delayedUntil);
    }

    GrowthDelays delays() {
        return delays;
    }

    List<GangPlacement> grow(Phase.Input input) {
        ReservationCalendar calendar = input.calendar();
        Optional<BackfillReservation> head = input.head();
        NodeSignals signals = input.signals();
        List<JobEntry> gangs = next(calendar.now());
        if (gangs.isEmpty()) {
            return List.of();
        }
        ClusterState state = tracker.state();
        scheduler.show(PlacementViews.of(state, signals, Reserved.NOTHING));
        TenantUsage usage = tracker.usage().overlay();
        List<GangPlacement> grown = new ArrayList<>();
        int placements = 0;
        for (JobEntry entry : gangs) {
            Job job = entry.job();
            placements += GroupSize.places(job.getSpec());
            if (!grown.isEmpty()
                    && (placements > LedgerLimits.PLACEMENTS_PER_PLAN_MAX
                            || tracker.imex().endsPlan(state, grown.get(grown.size() - 1), grown.size()))) {
                break;
            }
            QuotaAccounts accounts = tracker.rules().accounts(job);
            Optional<GangPlacement> possible = JobFailure.attribute(
                    job,
                    () -> new QuotaPlacer(scheduler, tracker)
                            .place(gang(job, joined(state, entry)), accounts, usage, untilItsEnd(entry, calendar, head))
                            .placement());
            // A gang that waits keeps the resources in this turn, or one of lower priority would always get them.
            possible.ifPresent(placement -> usage.add(accounts, tracker.held(placement), 1, 0));
            ifWorthwhile(entry, possible, calendar.now()).ifPresent(grown::add);
        }
        List<GangPlacement> plan = grown.isEmpty() ? moveSlice(gangs, calendar, head) : grown;
        return plan.isEmpty() ? moveBroken(gangs, calendar, head, signals) : plan;
    }

    /** Returns the nodes that the gang may add for the rest of its time limit. */
    private NodeScope untilItsEnd(JobEntry entry, ReservationCalendar calendar, Optional<BackfillReservation> head) {
        long expires = entry.job().getStatus().getExpiresMillis();
        long left = expires == 0
                ? QueuedJob.UNLIMITED
                : expires + tracker.state().meta().getWallOffsetMillis() - calendar.now();
        return withinDomainWait(entry, scope(entry, left, calendar, head), calendar.now());
    }

    /** Releases at most one broken slice that fits elsewhere. It joins again in a later turn. */
    private List<GangPlacement> moveSlice(
            List<JobEntry> gangs, ReservationCalendar calendar, Optional<BackfillReservation> head) {
        return gangs.stream()
                .map(entry -> JobFailure.attribute(
                        entry.job(),
                        () -> brokenSlices.toMove(
                                entry,
                                joined(tracker.state(), entry),
                                staying -> gang(entry.job(), staying),
                                () -> untilItsEnd(entry, calendar, head),
                                calendar.now())))
                .filter(plan -> !plan.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private Optional<GangPlacement> ifWorthwhile(JobEntry entry, Optional<GangPlacement> possible, long timestamp) {
        long offset = tracker.state().meta().getWallOffsetMillis();
        long now = timestamp - offset;
        long due = delays.dueMillis(entry, possible, now);
        if (due > now) {
            delayedUntil = due == Long.MAX_VALUE ? delayedUntil : Math.min(delayedUntil, due + offset);
            return Optional.empty();
        }
        possible.ifPresent(placement -> delays.grown(entry, placement, now));
        return possible;
    }

    /** Moves at most one gang, since each needs a view without its own tasks. Its time limit begins anew. */
    private List<GangPlacement> moveBroken(
            List<JobEntry> gangs,
            ReservationCalendar calendar,
            Optional<BackfillReservation> head,
            NodeSignals signals) {
        BrokenGangMove move = new BrokenGangMove(tracker, scheduler);
        return gangs.stream()
                .filter(entry -> BrokenGangMove.isDue(
                        tracker.state(),
                        entry,
                        calendar.now() - tracker.state().meta().getWallOffsetMillis()))
                .flatMap(entry -> JobFailure.attribute(
                        entry.job(),
                        () -> move.place(
                                entry,
                                gang(entry.job(), List.of()),
                                scope(entry, JobFacts.limit(entry.job()), calendar, head),
                                signals))
                        .stream())
                .limit(1)
                .toList();
    }

    /** Returns the nodes that the gang may take for this long. */
    private NodeScope scope(
            JobEntry entry, long millis, ReservationCalendar calendar, Optional<BackfillReservation> head) {
        Optional<BackfillReservation> binding = head.filter(other -> !other.lendsTo(millis, millis, calendar.now()));
        return OpenNodes.forGrowth(tracker, entry, millis, calendar, binding);
    }

    /** A gang that started small in order to be on few domains enters no further one until its wait is over. */
    private NodeScope withinDomainWait(JobEntry entry, NodeScope scope, long now) {
        ClusterState state = tracker.state();
        Job job = entry.job();
        DomainWait wait = DomainWait.of(state, job, now - state.meta().getWallOffsetMillis());
        if (!wait.isActive()) {
            return scope;
        }
        PendingGang whole = new PendingGang(
                job.getUid(), 1, 1, state.accelerators().alternatives(JobFacts.needs(job.getSpec())), List.of(), true);
        int domainsMax = tracker.fewestDomains().limit(whole, wait.domains()).domainsMax();
        Set<List<Domain>> own = new LinkedHashSet<>();
        JobFacts.allocations(state, entry)
                .forEach(held -> own.add(tracker.spec(held.getNode()).getDomainsList()));
        if (domainsMax == 0 || own.size() < domainsMax) {
            return scope;
        }
        wakeAt = Math.min(wakeAt, wait.endTimestamp());
        return scope.filter(node -> own.contains(tracker.spec(node).getDomainsList()));
    }

    private List<JobEntry> next(long now) {
        ClusterState state = tracker.state();
        wakeAt = Long.MAX_VALUE;
        delayedUntil = cursor.isEmpty() || state.growing().isEmpty() ? Long.MAX_VALUE : delayedUntil;
        if (state.growing().isEmpty()) {
            cursor = Optional.empty();
            return List.of();
        }
        int yieldsTo = findPriorityToYieldTo(now);
        List<PendingJob> part = new ArrayList<>();
        for (PendingJob next : cursor.map(last -> state.growing().tailSet(last)).orElseGet(state::growing)) {
            if (cursor.filter(next::equals).isPresent()) {
                continue;
            }
            if (next.priority() <= yieldsTo || part.size() == GANGS_PER_TURN) {
                break;
            }
            Job job = job(next);
            if (job.getStatus().getPhase() != JobPhase.JOB_PHASE_RUNNING || !JobFacts.isOwn(job)) {
                continue;
            }
            long backoffEnd = backoff.untilMillis(next.uid()) + state.meta().getWallOffsetMillis();
            if (backoffEnd > now) {
                wakeAt = Math.min(wakeAt, backoffEnd);
            } else {
                part.add(next);
            }
        }
        cursor = part.size() < GANGS_PER_TURN ? Optional.empty() : Optional.of(part.get(part.size() - 1));
        wakeAt = cursor.isPresent() ? now : wakeAt;
        return part.stream().map(next -> state.job(next.uid()).orElseThrow()).toList();
    }

    private int findPriorityToYieldTo(long now) {
        ClusterMeta meta = tracker.state().meta();
        for (PendingJob next : tracker.state().pending()) {
            Job job = job(next);
            boolean startable =
                    JobFacts.isOwn(job) && job.getStatus().getNotBeforeMillis() + meta.getWallOffsetMillis() <= now;
            long reservesAt = job.getCreatedMillis() + meta.getSettings().getKeepRoomAfterMillis();
            if (startable && reservesAt > now) {
                wakeAt = Math.min(wakeAt, reservesAt);
                return next.priority();
            }
        }
        return Integer.MIN_VALUE;
    }

    private Job job(PendingJob next) {
        return tracker.state().job(next.uid()).orElseThrow().job();
    }

    private static List<PendingGang.Joined> joined(ClusterState state, JobEntry entry) {
        Job job = entry.job();
        return Stream.concat(
                        entry.tasks().stream()
                                .filter(task -> task.getState() != TaskState.TASK_STATE_PENDING)
                                .map(task -> new PendingGang.Joined(task.getGroup(), task.getIndex(), task.getNode())),
                        state.sparesOf(job.getUid()).stream()
                                .map(spare -> new PendingGang.Joined(
                                        spare.getTask().getGroup(),
                                        spare.getTask().getIndex(),
                                        spare.getNode())))
                .toList();
    }

    private PendingGang gang(Job job, List<PendingGang.Joined> joined) {
        ClusterState state = tracker.state();
        return new PendingGang(
                job.getUid(),
                job.getGeneration(),
                job.getStatus().getAttempt(),
                state.accelerators().alternatives(job.getSpec()),
                joined,
                true,
                AvoidedNodes.of(job, SuspectNodes.forGrowth(job))
                        .withOversized(JobGrant.of(state, job).oversized())
                        .withHung(tracker.hungPaths().filterFor(job)));
    }
}
