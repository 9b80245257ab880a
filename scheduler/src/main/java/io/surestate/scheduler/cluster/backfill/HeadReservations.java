package io.surestate.scheduler.cluster.backfill;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which blocked job gets the backfill reservation. A job whose start follows from time limits gets it at once,
 * and any other after it has waited for {@code reserveAfter}. This is soft state, which a new leader recomputes. Not
 * thread-safe.
 */
public final class HeadReservations {
    /**
     * A pass runs at most this many searches for jobs that have not waited long, and twice as many for those that have.
     */
    private static final int SEARCHES_MAX = 8;
    /** A job that services or advance reservations block is tried again after this time. */
    private static final long RETRY_MILLIS = 60_000;
    /** If a pass could not try all jobs, the next one follows after this time. */
    private static final long CONTINUE_MILLIS = 50;

    private final UsageTracker tracker;
    private final BackfillPlanner planner;
    private final RunningEnds running;
    private Optional<BackfillReservation> last = Optional.empty();
    /** Holds the open-ended reservation that {@link #last} is or contains. */
    private Optional<BackfillReservation> draining = Optional.empty();

    private long lastAtRelease = -1;
    private boolean lastTentative;
    /** Holds the first predicted end on which {@link #last} relies. */
    private long lastValidUntil = Long.MAX_VALUE;

    private int youngSearches;
    private int oldSearches;
    private long wakeAt;

    public HeadReservations(UsageTracker tracker, BackfillPlanner planner, RunningEnds running) {
        this.tracker = tracker;
        this.planner = planner;
        this.running = running;
    }

    public void beginPass() {
        youngSearches = 0;
        oldSearches = 0;
        wakeAt = Long.MAX_VALUE;
    }

    /** Returns the timestamp at which another job may become eligible. */
    public long wakeAt() {
        return wakeAt;
    }

    /** Continues with this reservation, whose start is computed again. */
    public void adopt(Optional<BackfillReservation> reservation) {
        last = reservation;
        draining = reservation.filter(adopted -> adopted.start().isEmpty());
        lastAtRelease = -1;
    }

    /**
     * Reserves nodes for a blocked job, if it is eligible.
     *
     * @param started the jobs that this pass has placed ahead of it
     */
    public Optional<BackfillReservation> reserve(
            PendingJobs.Entry job, List<PlannedGang> started, long now, boolean tentative) {
        Optional<BackfillReservation> own =
                last.filter(reservation -> reservation.job().equals(job.job()));
        if (own.isPresent()
                && lastAtRelease == tracker.releaseCount()
                && started.isEmpty()
                && lastTentative == tentative
                && now < lastValidUntil) {
            return own;
        }
        Optional<BackfillReservation> timed = timed(job, started, now, tentative);
        Optional<BackfillReservation> held =
                own.flatMap(same -> draining).filter(reservation -> planner.probeReservedNodes(reservation, job, now));
        // An overdue job keeps its draining nodes: they may be free before the start that time limits guarantee
        // elsewhere.
        Optional<BackfillReservation> openEnded = timed.isPresent()
                ? held.filter(reservation -> !tentative && !reservation.covers(timed.get()))
                : held.or(() -> openEnded(job, now));
        Optional<BackfillReservation> found = openEnded
                .map(reservation -> timed.map(reservation::withNodesOf).orElse(reservation))
                .or(() -> timed);
        if (found.isPresent()) {
            last = found;
            draining = openEnded;
            lastAtRelease = tracker.releaseCount();
            lastTentative = tentative;
        }
        return found;
    }

    /** Decides whether later jobs must leave the quota that this one lacks. If not, it records when to try again. */
    public boolean tryReserveQuota(PendingJobs.Entry job, Quantities request, long now) {
        if (!maySearchOpenEnded(job, now)) {
            wakeWhenEligible(job);
            return false;
        }
        boolean possible = planner.probeUsableHardware(job)
                && planner.quotaWillSuffice(job.job().getTenant(), request);
        if (!possible) {
            unreservable(job.requests(), now);
        }
        return possible;
    }

    /** Decides whether later jobs must leave this one its part of its class limits. If it is too early, it records when to try again. */
    public boolean mayReserveLimits(PendingJobs.Entry job, long now) {
        if (!hasWaitedLong(job, now)) {
            wakeAt = Math.min(wakeAt, longAt(job));
            return false;
        }
        return planner.probeUsableHardware(job)
                && planner.limitsWillSuffice(
                        job.accounts(), job.requests().grant(tracker).least());
    }

    /** Returns whether {@link #mayReserveLimits} would neither allow nor record anything for jobs that were created then or later. */
    public boolean isTooEarlyForLimits(long created, long now) {
        return isAfterWake(longAt(created), now);
    }

    /** Returns the same for {@link #tryReserveQuota}. */
    public boolean isTooEarlyForQuota(RequestClass requests, long created, long now) {
        return isAfterWake(openEndedSearchMillis(requests, created), now);
    }

    private boolean isAfterWake(long time, long now) {
        return time > now && time >= wakeAt;
    }

    private Optional<BackfillReservation> timed(
            PendingJobs.Entry job, List<PlannedGang> started, long now, boolean tentative) {
        boolean noEnds = running.size() == 0
                && tracker.state().policy().reservations().isEmpty()
                && tracker.preallocated().isEmpty()
                && started.stream().noneMatch(gang -> gang.job().hasLimit());
        if (noEnds || job.requests().noStartTimeAtRelease == tracker.releaseCount()) {
            return Optional.empty();
        }
        if (!tryTakeSearch(hasWaitedLong(job, now), now)) {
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
        lastValidUntil =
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

    private boolean maySearchOpenEnded(PendingJobs.Entry job, long now) {
        return openEndedSearchMillis(job) <= now;
    }

    private void wakeWhenEligible(PendingJobs.Entry job) {
        wakeAt = Math.min(wakeAt, openEndedSearchMillis(job));
    }

    /** Returns from when the job may search for an open-ended reservation, or {@link Long#MAX_VALUE} if only after a release. */
    private long openEndedSearchMillis(PendingJobs.Entry job) {
        return openEndedSearchMillis(job.requests(), JobFacts.queuedSince(job.job()));
    }

    private long openEndedSearchMillis(RequestClass requests, long created) {
        if (requests.unreservableAtRelease == tracker.releaseCount()) {
            return Long.MAX_VALUE;
        }
        boolean sameInventory = requests.unreservableAtInventory == tracker.inventoryChangeCount();
        return Math.max(longAt(created), sameInventory ? requests.unreservableUntilMillis : 0);
    }

    private Optional<BackfillReservation> openEnded(PendingJobs.Entry job, long now) {
        if (!maySearchOpenEnded(job, now)) {
            wakeWhenEligible(job);
            return Optional.empty();
        }
        if (!tryTakeSearch(true, now)) {
            return Optional.empty();
        }
        Optional<BackfillReservation> found = planner.openEnded(job, now);
        if (found.isEmpty()) {
            unreservable(job.requests(), now);
        }
        return found;
    }

    private void unreservable(RequestClass requests, long now) {
        requests.unreservableAtInventory = tracker.inventoryChangeCount();
        requests.unreservableAtRelease = tracker.releaseCount();
        requests.unreservableUntilMillis = now + RETRY_MILLIS;
    }

    /** Counts a search against this pass's limit. If that is used up, it schedules another pass and returns false. */
    private boolean tryTakeSearch(boolean old, long now) {
        boolean may = old ? oldSearches++ < 2 * SEARCHES_MAX : youngSearches++ < SEARCHES_MAX;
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
