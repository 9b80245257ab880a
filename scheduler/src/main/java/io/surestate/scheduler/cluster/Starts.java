package io.surestate.scheduler.cluster;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.claim.ReservedQuota;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.cluster.wait.WaitRecords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The phase that starts queued jobs on free resources, with one {@link SchedulingPass} at a time. It keeps the reservations, and
 * knows when the next pass is due. Not thread-safe.
 */
final class Starts {
    /** A start frees nothing, but it can be a victim, and moves the reservation. So the blocked jobs are examined again this much later. */
    private static final long RECHECK_MILLIS = 1_000;

    /**
     * Time alone changes who is behind a reservation and who may use it: shares drift, jobs become overdue, predictions
     * expire. So while anything is reserved, a pass runs this often.
     */
    private static final long REORDER_MILLIS = 5_000;

    private final PassParts parts;
    private final UsageTracker tracker;
    private final CordonedStarts cordoned;
    private final boolean hasTimers;

    private BackfillReservations reservations = BackfillReservations.NONE;
    private Map<String, SearchFailure> headFailures = Collections.emptyMap();
    private List<ReservedQuota> reservedQuota = List.of();
    private List<PlannedGang> uncommitted = List.of();
    private Optional<WaitRecords.Searches> searches = Optional.empty();
    private long passes;
    private boolean changed;
    private Optional<Job> waitingBorrower = Optional.empty();
    private long passedAtRelease = -1;
    private long wakeAt = Long.MAX_VALUE;
    private long recheckAt = Long.MAX_VALUE;

    /** @param hasTimers whether passes also run while nothing changes, which an estimate does without */
    Starts(PassParts parts, boolean hasTimers) {
        this.parts = parts;
        this.tracker = parts.tracker();
        this.cordoned = new CordonedStarts(tracker, parts.pending());
        this.hasTimers = hasTimers;
    }

    /** Notes that the queued jobs are no longer those of the last pass. */
    void queueChanged() {
        changed = true;
    }

    /** Returns whether the queue has changed, or something was released, since the last pass. */
    boolean hasNews() {
        return changed || passedAtRelease != tracker.releaseCount();
    }

    /** Returns the timestamp at which a pass is due even without news. */
    long wakeAt() {
        return Math.min(wakeAt, recheckAt);
    }

    /** Has the next pass examine the blocked jobs again, if that is due after a start. */
    void recheckIfDue(long timestamp) {
        if (recheckAt <= timestamp) {
            recheckAll();
        }
    }

    void recheckAll() {
        recheckAt = Long.MAX_VALUE;
        tracker.released();
    }

    /** Notes that the ledger has decided on a plan of any phase. */
    void committed(long timestamp) {
        changed = true;
        uncommitted = List.of();
        if (hasTimers && parts.pending().size() > 0) {
            recheckAt = Math.min(recheckAt, timestamp + RECHECK_MILLIS);
        }
    }

    List<GangPlacement> start(Phase.Input input) {
        return start(input, false);
    }

    /** Works like {@link #start}, but ends before a borrower with a minimum run time, whose nodes no guarantee could reclaim at once. */
    List<GangPlacement> startUntilProtectedBorrower(Phase.Input input) {
        return start(input, true);
    }

    /** Returns the borrower before which the last pass has ended, if it has. */
    Optional<Job> waitingBorrower() {
        return waitingBorrower;
    }

    private List<GangPlacement> start(Phase.Input input, boolean yields) {
        SchedulingPass pass = new SchedulingPass(parts, input.calendar(), input.signals(), yields);
        uncommitted = pass.run();
        waitingBorrower = pass.waitingBorrower();
        passes++;
        searches = Optional.empty();
        PassReservations reserved = pass.reservations();
        record(reserved, pass.isFull());
        if (!uncommitted.isEmpty()) {
            parts.heads().adopt(reservations);
        }
        changed = parts.budget().exceeded();
        passedAtRelease = tracker.releaseCount();
        wakeAt = parts.heads().wakeAt();
        if (hasTimers && !reserved.isEmpty() && parts.pending().size() > 1) {
            wakeAt = Math.min(wakeAt, input.calendar().now() + REORDER_MILLIS);
        }
        return uncommitted.isEmpty() && waitingBorrower.isEmpty()
                ? cordoned.place(openNodes(input.calendar()), input.signals())
                : parts.pending().dequeue(uncommitted);
    }

    /** @param early whether the pass may have ended before some heads, whose reservations then stay */
    private void record(PassReservations reserved, boolean early) {
        List<BackfillReservation> all = new ArrayList<>();
        Map<String, SearchFailure> failures = new LinkedHashMap<>();
        for (PassReservations.Head head : reserved.heads()) {
            all.add(head.reservation());
            failures.put(head.reservation().job().getUid(), head.failure());
        }
        if (early) {
            reservations.all().stream()
                    .filter(old -> parts.pending()
                            .named(old.job().getUid())
                            .filter(reserved::isUndecided)
                            .isPresent())
                    .filter(old -> uncommitted.stream()
                            .noneMatch(gang -> gang.placement()
                                    .getJobUid()
                                    .equals(old.job().getUid())))
                    .forEach(all::add);
            headFailures.forEach(failures::putIfAbsent);
        }
        reservations = new BackfillReservations(all);
        failures.keySet().retainAll(reservations.uids());
        headFailures = failures;
        reservedQuota = early && reserved.reservedQuota().isEmpty() ? reservedQuota : reserved.reservedQuota();
    }

    BackfillReservations reservations() {
        return reservations;
    }

    /** Returns what the windows and the reservations of the last pass leave to others. */
    OpenNodes openNodes(ReservationCalendar calendar) {
        return new OpenNodes(tracker, calendar, reservations, reservedQuota, List.of());
    }

    /** Continues with the reservations of another queue. */
    void adopt(BackfillReservations others) {
        reservations = others;
        parts.heads().adopt(others);
    }

    /** Returns what the last pass has found. It copies that once for each pass. */
    WaitRecords.Searches searches() {
        WaitRecords.Searches last = searches.orElseGet(() -> new WaitRecords.Searches(
                passes, parts.pending().failures(), cordoned.failures(), reservations, headFailures, List.of()));
        searches = Optional.of(last);
        return last.with(uncommitted);
    }
}
