package io.surestate.scheduler.cluster.backfill;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.cluster.pending.Feasibility;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

    private static final Key<Request, Found> RESERVATION = new Key<>(Dependency.STARTS);
    private static final Key<Timed, Boolean> NO_START_TIME = new Key<>(Dependency.RELEASES);
    private static final Key<Outside, Boolean> NEVER_FITS = new Key<>(Dependency.SERVICES);
    private static final Key<RequestClass, Boolean> NEVER_HAS_QUOTA = new Key<>(Dependency.SERVICES);

    /**
     * The job that had the last reservation of a part.
     *
     * @param nodes those that it could ever use
     * @param draining the open-ended reservation that it keeps
     */
    private record Holder(Job job, BitSet nodes, Optional<BackfillReservation> draining) {}

    private record Request(String uid, RequestClass requests, boolean tentative) {}

    /** @param validUntil the first predicted end on which it relies, or the time from which a further window is closed to its job */
    private record Found(BackfillReservation reservation, long validUntil) {}

    /** @param limit is the jobs' time limit if there are windows, and otherwise 0 */
    private record Timed(RequestClass requests, long limit) {}

    private record Outside(RequestClass requests, List<String> windows) {}

    private record Searches(BitSet nodes, boolean old) {}

    private final UsageTracker tracker;
    private final Memory memory;
    private final Feasibility feasibility;
    private final BackfillPlanner planner;
    private final RunningEnds running;
    private final DeferredReclaims reclaims;
    private final List<Holder> holders = new ArrayList<>();

    /** Counts the searches of this pass. */
    private final Map<Searches, Integer> searches = new LinkedHashMap<>();

    private long wakeAt;

    public HeadReservations(UsageTracker tracker, Feasibility feasibility, RunningEnds running) {
        this.tracker = tracker;
        this.memory = tracker.memory();
        this.feasibility = feasibility;
        this.planner = new BackfillPlanner(tracker);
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

    /** Continues with these reservations, of which the open-ended ones keep their nodes. */
    public void adopt(BackfillReservations reservations) {
        memory.changed(Change.START);
        holders.clear();
        reservations.all().stream().filter(BackfillReservation::reclaims).forEach(reclaims::adopt);
        for (BackfillReservation one : reservations.all()) {
            BitSet nodes = tracker.eligibleNodes()
                    .of(tracker.state()
                            .accelerators()
                            .alternatives(JobFacts.needs(one.job().getSpec())));
            holders.add(new Holder(
                    one.job(), nodes, Optional.of(one).filter(any -> one.start().isEmpty())));
        }
    }

    /**
     * Reserves nodes for a blocked job, if it is eligible.
     *
     * @param started the jobs that this pass has placed ahead of it
     */
    public Optional<BackfillReservation> reserve(
            PendingJobs.Entry job, List<PlannedGang> started, long now, boolean tentative) {
        Request request = new Request(job.job().getUid(), job.requests(), tentative);
        Optional<Holder> own =
                holders.stream().filter(one -> one.job().equals(job.job())).findFirst();
        Optional<Found> found = own.flatMap(any -> memory.find(RESERVATION, request))
                .filter(known -> now < known.validUntil())
                .or(() -> search(job, own.flatMap(Holder::draining), started, now, tentative));
        found.ifPresent(some -> memory.put(RESERVATION, request, some));
        found.map(Found::reservation).ifPresent(reservation -> wakeWhenOutdated(job, reservation, now));
        return found.map(Found::reservation);
    }

    private Optional<Found> search(
            PendingJobs.Entry job,
            Optional<BackfillReservation> drained,
            List<PlannedGang> started,
            long now,
            boolean tentative) {
        Optional<Found> byEnds = timed(job, started, now, tentative);
        Optional<BackfillReservation> reclaim = reclaims.of(job, now)
                .filter(one -> byEnds.isEmpty()
                        || one.start().orElseThrow()
                                < byEnds.get().reservation().start().orElseThrow());
        Optional<BackfillReservation> timed = reclaim.or(() -> byEnds.map(Found::reservation));
        Optional<BackfillReservation> draining =
                drained.filter(reservation -> planner.probeReservedNodes(reservation, job, now));
        // An overdue job keeps its draining nodes: they may be free before the start that time limits guarantee
        // elsewhere.
        Optional<BackfillReservation> openEnded = timed.isPresent()
                ? draining.filter(reservation -> !tentative && !reservation.covers(timed.get()))
                : draining.or(() -> openEnded(job, now));
        if (timed.isEmpty() && openEnded.isEmpty()) {
            return Optional.empty();
        }
        BitSet nodes = job.requests().nodes(tracker);
        holders.removeIf(one -> one.nodes().intersects(nodes)
                || tracker.state().job(one.job().getUid()).isEmpty());
        holders.add(new Holder(job.job(), nodes, openEnded));
        return Optional.of(new Found(
                openEnded
                        .map(reservation -> timed.map(reservation::withNodesOf).orElse(reservation))
                        .orElseGet(timed::orElseThrow),
                Math.min(
                        Math.min(byEnds.map(Found::validUntil).orElse(Long.MAX_VALUE), nextClosing(job, now)),
                        reclaim.map(DeferredReclaims::expiry).orElse(Long.MAX_VALUE))));
    }

    /** A pass is due when a window closes on draining nodes, and when a gang should have ended on which the start relies. */
    private void wakeWhenOutdated(PendingJobs.Entry job, BackfillReservation reservation, long now) {
        if (holders.stream()
                .anyMatch(one -> one.draining().isPresent() && one.job().equals(job.job()))) {
            wakeAt = Math.min(wakeAt, nextClosing(job, now));
        }
        if (reservation.tentative()) {
            tracker.completing()
                    .deadlinesAfter(now)
                    .forEach((uid, deadline) ->
                            wakeAt = running.expires(uid).isPresent() ? Math.min(wakeAt, deadline) : wakeAt);
        }
    }

    private long nextClosing(PendingJobs.Entry job, long now) {
        return OpenNodes.at(tracker, now).nextClosing(job.job().getTenant(), JobFacts.limit(job.job()));
    }

    /** Decides whether later jobs must leave the quota that this one lacks. If not, it records when to try again. */
    public boolean tryReserveQuota(PendingJobs.Entry job, Quantities request, long now) {
        if (neverHasQuota(job.requests()) || isTooYoung(job, now)) {
            return false;
        }
        boolean possible = feasibility.fitsUsableNodes(job)
                && planner.quotaWillSuffice(job.job().getTenant(), request);
        if (!possible) {
            memory.put(NEVER_HAS_QUOTA, job.requests(), true);
        }
        return possible;
    }

    /** Decides whether later jobs must leave this one its part of its class limits. If it is too early, it records when to try again. */
    public boolean mayReserveLimits(PendingJobs.Entry job, long now) {
        return !isTooYoung(job, now)
                && feasibility.fitsUsableNodes(job)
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

    private Optional<Found> timed(PendingJobs.Entry job, List<PlannedGang> started, long now, boolean tentative) {
        boolean noneStops =
                tracker.state().counts().allocations() == tracker.counted().size();
        boolean noWindows = tracker.state().policy().reservations().isEmpty()
                && tracker.preallocated().isEmpty();
        Timed request = new Timed(job.requests(), noWindows ? 0 : JobFacts.limit(job.job()));
        boolean noEnds = running.size() == 0
                && noneStops
                && noWindows
                && started.stream().noneMatch(gang -> gang.job().hasLimit());
        if (noEnds
                || memory.find(NO_START_TIME, request).isPresent()
                || !tryTakeSearch(job, hasWaitedLong(job, now), now)) {
            return Optional.empty();
        }
        ClusterState state = tracker.state();
        List<BackfillPlanner.End> ofPlanned = new ArrayList<>();
        List<Allocation> planned = new ArrayList<>(tracker.overdue(now));
        for (PlannedGang gang : started) {
            List<Allocation> allocations = gang.allocations(state);
            planned.addAll(allocations);
            if (gang.job().hasLimit()) {
                ofPlanned.add(new BackfillPlanner.End(
                        now + (tentative ? gang.job().predicted() : gang.job().requested()), () -> allocations));
            }
        }
        List<BackfillPlanner.End> ends = new FutureEnds(
                tentative
                        ? running.predicted(
                                state,
                                now,
                                tracker.completing().deadlinesAfter(now).keySet())
                        : running.byLimits(state),
                running.size(),
                ofPlanned);
        Optional<BackfillReservation> found = planner.timed(job, ends, planned, now, tentative);
        if (found.isEmpty()) {
            memory.put(NO_START_TIME, request, true);
        }
        return found.map(reservation -> new Found(
                reservation, tentative && !ends.isEmpty() ? ends.get(0).time() : Long.MAX_VALUE));
    }

    private boolean neverHasQuota(RequestClass requests) {
        return memory.find(NEVER_HAS_QUOTA, requests).isPresent();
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
        Outside request = new Outside(job.requests(), Window.names(planner.closedTo(job, now)));
        if (memory.find(NEVER_FITS, request).isPresent() || !tryTakeSearch(job, true, now)) {
            return Optional.empty();
        }
        Optional<BackfillReservation> found = planner.openEnded(job, now);
        if (found.isEmpty()) {
            memory.put(NEVER_FITS, request, true);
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
