package io.surestate.scheduler.cluster;

import io.surestate.api.TimeLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.queue.QueuedJob;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines what a job may not use in one {@link SchedulingPass}, because of reservation windows or jobs ahead of it. Single use. */
final class PassRestrictions {
    private static final int LOWER_LIMITS_TRIED = 4;

    /**
     * Names what a job may not use. Scopes and failures are cached under this key.
     *
     * @param backfill identifies the excluded backfill reservation, or is 0
     * @param quota identifies the jobs for which quota is reserved
     */
    record Key(List<String> windows, long backfill, long quota) {
        /** Returns whether the job must stay off the backfill reservation. */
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
        List<Window> closed = closedTo(requests, limit);
        Optional<BackfillReservation> head = reservations.head();
        boolean excluded = head.isPresent() && !head.get().lendsTo(limit, predicted, now);
        return new Key(
                closed.isEmpty() ? List.of() : closed.stream().map(Window::name).toList(),
                excluded ? reservations.headKey() : 0,
                reservations.quotaKey());
    }

    /** Returns the windows that a job of this class and time limit would overlap, and may not use. */
    List<Window> closedTo(RequestClass requests, long limit) {
        return calendar.closedTo(tracker.tree().path(requests.tenant()), limit, requests.key.needs());
    }

    /** Returns the windows that are active now. */
    List<Window> activeWindows() {
        return calendar.active();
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

    /** Returns the limits, the longest first, with which the job would end before a reservation that is in its way. */
    List<Long> lowerLimits(RequestClass requests, QueuedJob job, JobSpec spec) {
        return Stream.concat(
                        closedTo(requests, job.requested()).stream().map(Window::start),
                        reservations.head().stream()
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
