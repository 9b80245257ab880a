package io.surestate.scheduler.cluster;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.claim.ReservedQuota;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.cluster.wait.WaitRecords;
import io.surestate.scheduler.view.NodeSignals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts queued jobs on free resources, with one {@link SchedulingPass} at a time, and keeps what the last one has reserved. Not thread-safe. */
final class Starts {
    /**
     * Time alone changes who is behind a reservation and who may use it: shares drift, jobs become overdue, predictions
     * expire. So while anything is reserved, a pass runs this often.
     */
    private static final long REORDER_MILLIS = 5_000;

    /** Holds the timestamp until which another pass would have the same result as the last. */
    private static final Key<Void, Long> NEXT_PASS = new Key<>(Dependency.QUEUE);

    private final PassParts parts;
    private final UsageTracker tracker;
    private final CordonedStarts cordoned;
    private final boolean reorders;

    private BackfillReservations reservations = BackfillReservations.NONE;
    private Map<String, SearchFailure> headFailures = Collections.emptyMap();
    private List<ReservedQuota> reservedQuota = List.of();
    private List<PlannedGang> uncommitted = List.of();
    private Optional<WaitRecords.Searches> searches = Optional.empty();
    private long passes;

    /** @param waitingBorrower the borrower that has yielded to the guarantees of other tenants, if one has */
    record Result(List<GangPlacement> gangs, Optional<Job> waitingBorrower) {}

    /** @param reorders whether passes also run while nothing changes, which an estimate does without */
    Starts(PassParts parts, boolean reorders) {
        this.parts = parts;
        this.tracker = parts.tracker();
        this.cordoned = new CordonedStarts(tracker, parts.pending());
        this.reorders = reorders;
    }

    /** Returns the timestamp at which the next pass is due, or empty if anything has changed since the last. */
    Optional<Long> nextPass() {
        return tracker.memory().find(NEXT_PASS);
    }

    /** Notes that the ledger has decided on a plan of any phase. */
    void committed() {
        uncommitted = List.of();
    }

    /**
     * Runs a pass.
     *
     * @param yields whether a borrower with a minimum run time waits, whose nodes no guarantee could reclaim at once
     */
    Result pass(long now, NodeSignals signals, boolean yields) {
        OpenNodes before = openNodes(now);
        SchedulingPass.Result pass = new SchedulingPass(
                        parts,
                        OpenNodes.at(tracker, now),
                        signals,
                        Optional.of(before).filter(_ -> yields))
                .run();
        uncommitted = pass.planned();
        passes++;
        searches = Optional.empty();
        record(pass.reservations(), pass.endedEarly());
        if (!openNodes(now).kept().equals(before.kept())) {
            tracker.memory().changed(Change.RESERVED);
        }
        if (!uncommitted.isEmpty()) {
            parts.heads().adopt(reservations);
            return new Result(parts.pending().dequeue(uncommitted), pass.waitingBorrower());
        }
        boolean drifts =
                reorders && !pass.reservations().isEmpty() && parts.pending().size() > 1;
        long next = Math.min(parts.heads().wakeAt(), drifts ? now + REORDER_MILLIS : Long.MAX_VALUE);
        tracker.memory().put(NEXT_PASS, parts.budget().exceeded() ? now : next);
        return new Result(
                pass.waitingBorrower().isEmpty() ? cordoned.place(openNodes(now), signals) : List.of(),
                pass.waitingBorrower());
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
    OpenNodes openNodes(long now) {
        return new OpenNodes(tracker, tracker.calendar(now), reservations, reservedQuota, List.of());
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
