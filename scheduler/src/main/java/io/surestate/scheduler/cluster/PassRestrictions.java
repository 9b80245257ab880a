package io.surestate.scheduler.cluster;

import io.surestate.api.TimeLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.queue.JobRange;
import io.surestate.scheduler.queue.QueuedJob;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Determines what a job may not use in one {@link SchedulingPass}, because of reservation windows or jobs ahead of it. Single use. */
final class PassRestrictions {
    private static final int LOWER_LIMITS_TRIED = 4;

    /**
     * Names what a job may not use. Scopes and failures are cached under this key.
     *
     * @param backfill identifies the excluded backfill reservations, or is 0
     * @param quota identifies the jobs for which quota is reserved
     */
    record Key(List<String> windows, long backfill, long quota) {
        /** A pass compares keys for every request, and a record's own methods are slow until they are compiled. */
        @Override
        public boolean equals(Object other) {
            return other instanceof Key key
                    && backfill == key.backfill
                    && quota == key.quota
                    && windows.equals(key.windows);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(31 * backfill + quota) + (windows.isEmpty() ? 0 : windows.hashCode());
        }

        /** Returns whether the job must stay off a backfill reservation. */
        boolean isBehindHead() {
            return backfill != 0;
        }
    }

    private final UsageTracker tracker;
    private final ReservationCalendar calendar;
    private final PassReservations reservations;
    private final long now;

    PassRestrictions(UsageTracker tracker, ReservationCalendar calendar, PassReservations reservations) {
        this.tracker = tracker;
        this.calendar = calendar;
        this.reservations = reservations;
        this.now = calendar.now();
    }

    Key of(RequestClass requests, QueuedJob job) {
        return of(requests, job.requested(), job.predicted());
    }

    private Key of(RequestClass requests, long limit, long predicted) {
        long backfill = 0;
        for (PassReservations.Head head : reservations.headsOf(requests)) {
            backfill = head.reservation().lendsTo(limit, predicted, now)
                    ? backfill
                    : Fingerprints.with(backfill, head.key());
        }
        return new Key(names(closedTo(requests, limit)), backfill, reservations.quotaKey());
    }

    /** Returns the backfill reservations on the nodes of this class that the job may not use. */
    BackfillReservations binding(RequestClass requests, QueuedJob job) {
        return backfill(requests).filter(one -> !one.lendsTo(job.requested(), job.predicted(), now));
    }

    /** Returns those that it may use. */
    BackfillReservations lent(RequestClass requests, QueuedJob job) {
        return backfill(requests).filter(one -> one.lendsTo(job.requested(), job.predicted(), now));
    }

    private BackfillReservations backfill(RequestClass requests) {
        return new BackfillReservations(reservations.headsOf(requests).stream()
                .map(PassReservations.Head::reservation)
                .toList());
    }

    /** Returns the windows that a job of this class and time limit would overlap, and may not use. */
    List<Window> closedTo(RequestClass requests, long limit) {
        return calendar.windows().isEmpty()
                ? List.of()
                : calendar.closedTo(tracker.tree().path(requests.tenant()), limit, requests.key.needs());
    }

    /** Returns the windows that are active now and pass the test. */
    List<Window> activeWindows(Predicate<Window> wanted) {
        return calendar.windows().isEmpty()
                ? List.of()
                : calendar.active().stream().filter(wanted).toList();
    }

    static List<String> names(List<Window> windows) {
        return windows.isEmpty()
                ? List.of()
                : windows.stream().map(Window::name).toList();
    }

    /** Returns whether even the class's job with the shortest time limit is known not to fit. */
    boolean isBlocked(RequestClass requests) {
        return isBlocked(requests, of(requests, requests.shortestLimit(), 1));
    }

    /** Returns whether the class is known not to fit under these restrictions. */
    boolean isBlocked(RequestClass requests, Key key) {
        return requests.infeasibleAtInventory == tracker.inventoryChangeCount()
                || requests.failure(tracker.releaseCount(), key).isPresent();
    }

    /** Returns a test of whether all jobs of the class within a range are known not to fit. */
    Predicate<JobRange> blocked(RequestClass requests) {
        List<PassReservations.Head> heads = reservations.headsOf(requests);
        if (!calendar.windows().isEmpty() || heads.size() > 1) {
            return range -> {
                Key shortest = shortest(requests, range);
                Key longest = longest(requests, range);
                return shortest.windows().equals(longest.windows())
                        && (heads.size() <= 1 || shortest.backfill() == longest.backfill())
                        && isBlocked(requests, shortest)
                        && isBlocked(requests, longest);
            };
        }
        // With one head and no windows there are only two keys, so each is looked up once.
        boolean ifLent = isBlocked(requests, new Key(List.of(), 0, reservations.quotaKey()));
        boolean ifBehind = heads.isEmpty()
                ? ifLent
                : isBlocked(requests, new Key(List.of(), heads.get(0).key(), reservations.quotaKey()));
        if (ifLent == ifBehind) {
            return ifLent ? JobRange.ALL : JobRange.NONE;
        }
        BackfillReservation head = heads.get(0).reservation();
        return ifLent
                ? range -> head.lendsTo(range.requestedMax(), range.predictedMax(), now)
                : range -> !head.lendsTo(range.requestedMin(), range.predictedMin(), now);
    }

    /** Returns the known failure of the class's jobs within a range, if they all have the same restrictions. */
    Optional<SearchFailure> failure(RequestClass requests, JobRange range) {
        Key shortest = shortest(requests, range);
        return shortest.equals(longest(requests, range))
                ? requests.failure(tracker.releaseCount(), shortest)
                : Optional.empty();
    }

    private Key shortest(RequestClass requests, JobRange range) {
        return of(requests, range.requestedMin(), range.predictedMin());
    }

    private Key longest(RequestClass requests, JobRange range) {
        return of(requests, range.requestedMax(), range.predictedMax());
    }

    /** Returns the limits, the longest first, with which the job would end before a reservation that is in its way. */
    List<Long> lowerLimits(RequestClass requests, QueuedJob job, JobSpec spec) {
        return Stream.concat(
                        closedTo(requests, job.requested()).stream().map(Window::start),
                        backfill(requests).all().stream()
                                .flatMap(reservation ->
                                        reservation.start().stream().boxed()))
                .map(start -> Math.min(start - now, JobLimits.TIME_LIMIT_MILLIS_MAX))
                .filter(gap -> TimeLimits.canBeLoweredTo(spec, gap))
                .map(gap -> TimeLimits.within(spec, gap))
                .distinct()
                .sorted(Comparator.reverseOrder())
                .limit(LOWER_LIMITS_TRIED)
                .toList();
    }
}
