package io.surestate.scheduler.cluster.backfill;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which blocked jobs get the backfill reservations. A job whose start follows from time limits gets it at once,
 * and any other after it has waited for {@code reserveAfter}. This is soft state, which a new leader recomputes. Not
 * thread-safe.
 */
public final class HeadReservations {
    /**
     * A pass runs at most this many searches in one part for jobs that have not waited long, and twice as many for those that have.
     */
    private static final int SEARCHES_MAX = 8;

    /** If a pass could not try all jobs, the next one follows after this time. */
    private static final long CONTINUE_MILLIS = 50;

    /** A pass makes at most this many reservations, and searches in at most twice as many sets of nodes. */
    public static final int PARTS_MAX = 64;

    /**
     * A reservation that an earlier pass has made.
     *
     * @param nodes those that its job could ever use
     * @param draining the open-ended reservation that it is or contains
     * @param validUntil the first predicted end on which it relies, or the time from which a further window is closed to its job
     * @param wakeAt when a pass is due, because an end on which it relies should have come
     */
    private record Held(
            BackfillReservation reservation,
            BitSet nodes,
            Optional<BackfillReservation> draining,
            long atRelease,
            boolean tentative,
            long validUntil,
            long wakeAt) {}

    private record Searches(BitSet nodes, boolean old) {}

    private final UsageTracker tracker;
    private final BackfillPlanner planner;
    private final RunningEnds running;
    private final DeferredReclaims reclaims;
    /** Holds the last reservation of each part. */
    private final List<Held> held = new ArrayList<>();

    /** Counts the searches of this pass. */
    private final Map<Searches, Integer> searches = new LinkedHashMap<>();

    /** Holds the first predicted end on which the last timed reservation relies. */
    private long timedValidUntil = Long.MAX_VALUE;

    private long wakeAt;

    public HeadReservations(UsageTracker tracker, BackfillPlanner planner, RunningEnds running) {
        this.tracker = tracker;
        this.planner = planner;
        this.running = running;
        this.reclaims = new DeferredReclaims(tracker);
    }

    public DeferredReclaims reclaims() {
        return reclaims;
    }

    public void beginPass() {
        searches.clear();
        wakeAt = Long.MAX_VALUE;
    }

    /** Returns the timestamp at which another job may become eligible. */
    public long wakeAt() {
        return wakeAt;
    }

    /** Continues with these reservations, whose starts are computed again. */
    public void adopt(BackfillReservations reservations) {
        held.clear();
        reservations.all().stream().filter(BackfillReservation::reclaims).forEach(reclaims::adopt);
        for (BackfillReservation one : reservations.all()) {
            BitSet nodes = tracker.eligibleNodes()
                    .of(tracker.state()
                            .accelerators()
                            .alternatives(JobFacts.needs(one.job().getSpec())));
            held.add(new Held(
                    one, nodes, Optional.of(one).filter(any -> one.start().isEmpty()), -1, false, 0, 0));
        }
    }

    /**
     * Reserves nodes for a blocked job, if it is eligible.
     *
     * @param started the jobs that this pass has placed ahead of it
     */
    public Optional<BackfillReservation> reserve(
            PendingJobs.Entry job, List<PlannedGang> started, long now, boolean tentative) {
        Optional<Held> own = held.stream()
                .filter(one -> one.reservation().job().equals(job.job()))
                .findFirst();
        if (own.isPresent()
                && own.get().atRelease() == tracker.releaseCount()
                && started.isEmpty()
                && own.get().tentative() == tentative
                && now < own.get().validUntil()) {
            wakeAt = Math.min(wakeAt, own.get().wakeAt() > now ? own.get().wakeAt() : Long.MAX_VALUE);
            return own.map(Held::reservation);
        }
        timedValidUntil = Long.MAX_VALUE;
        Optional<BackfillReservation> timed = orEarlierReclaim(timed(job, started, now, tentative), job, now);
        Optional<BackfillReservation> draining =
                own.flatMap(Held::draining).filter(reservation -> planner.probeReservedNodes(reservation, job, now));
        // An overdue job keeps its draining nodes: they may be free before the start that time limits guarantee
        // elsewhere.
        Optional<BackfillReservation> openEnded = timed.isPresent()
                ? draining.filter(reservation -> !tentative && !reservation.covers(timed.get()))
                : draining.or(() -> openEnded(job, now));
        Optional<BackfillReservation> found = openEnded
                .map(reservation -> timed.map(reservation::withNodesOf).orElse(reservation))
                .or(() -> timed);
        if (found.isPresent()) {
            BitSet nodes = job.requests().nodes(tracker);
            held.removeIf(one -> one.nodes().intersects(nodes)
                    || tracker.state().job(one.reservation().job().getUid()).isEmpty());
            long closing = openEnded.isPresent() ? planner.nextClosing(job, now) : Long.MAX_VALUE;
            wakeAt = Math.min(wakeAt, closing);
            held.add(new Held(
                    found.get(),
                    nodes,
                    openEnded,
                    tracker.releaseCount(),
                    tentative,
                    Math.min(timedValidUntil, closing),
                    wakeAt));
        }
        return found;
    }

    private Optional<BackfillReservation> orEarlierReclaim(
            Optional<BackfillReservation> timed, PendingJobs.Entry job, long now) {
        long start = timed.map(one -> one.start().orElseThrow()).orElse(Long.MAX_VALUE);
        Optional<BackfillReservation> reclaim =
                reclaims.of(job, now).filter(one -> one.start().orElseThrow() < start);
        reclaim.ifPresent(one -> timedValidUntil = Math.min(timedValidUntil, DeferredReclaims.expiry(one)));
        return reclaim.or(() -> timed);
    }

    /** Decides whether later jobs must leave the quota that this one lacks. If not, it records when to try again. */
    public boolean tryReserveQuota(PendingJobs.Entry job, Quantities request, long now) {
        if (neverHasQuota(job.requests()) || isTooYoung(job, now)) {
            return false;
        }
        boolean possible = planner.probeUsableHardware(job)
                && planner.quotaWillSuffice(job.job().getTenant(), request);
        if (!possible) {
            job.requests().noQuotaAtLastingChange = tracker.lastingChangeCount();
        }
        return possible;
    }

    /** Decides whether later jobs must leave this one its part of its class limits. If it is too early, it records when to try again. */
    public boolean mayReserveLimits(PendingJobs.Entry job, long now) {
        return !isTooYoung(job, now)
                && planner.probeUsableHardware(job)
                && planner.limitsWillSuffice(
                        job.accounts(), job.requests().grant(tracker).least());
    }

    /** Returns whether {@link #mayReserveLimits} would neither allow nor record anything for jobs that were created then or later. */
    public boolean isTooEarlyForLimits(long created, long now) {
        return isAfterWake(longAt(created), now);
    }

    /** Returns the same for {@link #tryReserveQuota}. */
    public boolean isTooEarlyForQuota(RequestClass requests, long created, long now) {
        return neverHasQuota(requests) || isTooEarlyForLimits(created, now);
    }

    private boolean isAfterWake(long time, long now) {
        return time > now && time >= wakeAt;
    }

    private Optional<BackfillReservation> timed(
            PendingJobs.Entry job, List<PlannedGang> started, long now, boolean tentative) {
        boolean noneStops =
                tracker.state().counts().allocations() == tracker.counted().size();
        boolean noEnds = running.size() == 0
                && noneStops
                && tracker.state().policy().reservations().isEmpty()
                && tracker.preallocated().isEmpty()
                && started.stream().noneMatch(gang -> gang.job().hasLimit());
        if (noEnds || job.requests().noStartTimeAtRelease == tracker.releaseCount()) {
            return Optional.empty();
        }
        if (!tryTakeSearch(job, hasWaitedLong(job, now), now)) {
            return Optional.empty();
        }
        ClusterState state = tracker.state();
        List<BackfillPlanner.End> ofPlanned = new ArrayList<>();
        List<Allocation> planned = new ArrayList<>();
        for (PlannedGang gang : started) {
            List<Allocation> allocations = gang.allocations(state);
            planned.addAll(allocations);
            if (gang.job().hasLimit()) {
                ofPlanned.add(new BackfillPlanner.End(
                        now + (tentative ? gang.job().predicted() : gang.job().requested()), () -> allocations));
            }
        }
        List<BackfillPlanner.End> ends =
                new FutureEnds(tentative ? predictedEnds(now) : running.byLimits(state), running.size(), ofPlanned);
        Optional<BackfillReservation> found = planner.timed(job, ends, planned, now, tentative);
        timedValidUntil =
                found.isPresent() && tentative && !ends.isEmpty() ? ends.get(0).time() : Long.MAX_VALUE;
        if (found.isEmpty()) {
            job.requests().noStartTimeAtRelease = tracker.releaseCount();
        }
        return found;
    }

    private Iterator<BackfillPlanner.End> predictedEnds(long now) {
        Map<String, Long> completing = tracker.completing().deadlinesAfter(now);
        completing.forEach((uid, deadline) -> {
            if (running.expires(uid).isPresent()) {
                wakeAt = Math.min(wakeAt, deadline);
            }
        });
        return running.predicted(tracker.state(), now, completing.keySet());
    }

    private boolean neverHasQuota(RequestClass requests) {
        return requests.noQuotaAtLastingChange == tracker.lastingChangeCount();
    }

    /** Returns whether the job has not waited long, and then records when it will have. */
    private boolean isTooYoung(PendingJobs.Entry job, long now) {
        boolean young = !hasWaitedLong(job, now);
        wakeAt = young ? Math.min(wakeAt, longAt(job)) : wakeAt;
        return young;
    }

    private Optional<BackfillReservation> openEnded(PendingJobs.Entry job, long now) {
        if (isTooYoung(job, now)) {
            return Optional.empty();
        }
        Set<List<String>> unreservable = job.requests().unreservable(tracker);
        List<String> closed =
                planner.closedTo(job, now).stream().map(Window::name).toList();
        if (unreservable.contains(closed) || !tryTakeSearch(job, true, now)) {
            return Optional.empty();
        }
        Optional<BackfillReservation> found = planner.openEnded(job, now);
        if (found.isEmpty()) {
            unreservable.add(closed);
        }
        return found;
    }

    /** Counts a search against this pass's limit. If that is used up, it schedules another pass and returns false. */
    private boolean tryTakeSearch(PendingJobs.Entry job, boolean old, long now) {
        Searches part = new Searches(job.requests().nodes(tracker), old);
        boolean may = (searches.size() < 2 * PARTS_MAX || searches.containsKey(part))
                && searches.merge(part, 1, Integer::sum) <= (old ? 2 : 1) * SEARCHES_MAX;
        if (!may) {
            wakeAt = Math.min(wakeAt, now + CONTINUE_MILLIS);
        }
        return may;
    }

    private boolean hasWaitedLong(PendingJobs.Entry job, long now) {
        return longAt(job) <= now;
    }

    private long longAt(PendingJobs.Entry job) {
        return longAt(JobFacts.queuedSince(job.job()));
    }

    /** A job that is overdue has waited long, whatever the other setting says. */
    private long longAt(long created) {
        ClusterMeta meta = tracker.state().meta();
        long overdue = meta.getQueueSettings().getStarvationLimitMillis();
        return created
                + Math.min(
                        meta.getSettings().getKeepRoomAfterMillis(),
                        overdue == 0 ? SchedulingLimits.STARVATION_LIMIT_MILLIS_DEFAULT : overdue);
    }
}
