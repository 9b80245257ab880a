package io.surestate.scheduler.calendar;

import io.surestate.api.Words;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Recurrence;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * One window of an advance reservation; the end is not part of it.
 *
 * @param preallocated whether the leader has made it for a recurring job; then it preempts nothing
 * @param yieldsTo the needs of jobs that may use its nodes, whatever their tenant
 */
public record Window(
        AdvanceReservation reservation, long start, long end, boolean preallocated, List<JobSpec> yieldsTo) {
    /**
     * Returns the first window that has not ended at this time. Recurring windows keep their local time. One that falls
     * into a daylight-saving gap starts later by the gap's length; one at a repeated time starts at the first of the
     * two.
     */
    public static Optional<Window> notEndedAt(AdvanceReservation reservation, long time) {
        Window first = at(reservation, reservation.getStartMillis());
        if (first.end > time || reservation.getRepeat() == Recurrence.RECURRENCE_UNSPECIFIED) {
            return Optional.of(first).filter(window -> window.end > time);
        }
        int days = periodDays(reservation.getRepeat());
        ZoneId zone = zone(reservation);
        LocalDateTime local = LocalDateTime.ofInstant(Instant.ofEpochMilli(first.start), zone);
        // Offsets change by at most a day, so no earlier window is still open.
        long periods = Math.max(1, (time - first.end) / TimeUnit.DAYS.toMillis(days) - 1);
        return LongStream.iterate(periods, count -> count + 1)
                .mapToObj(count -> at(
                        reservation,
                        local.plusDays(count * days).atZone(zone).toInstant().toEpochMilli()))
                .filter(window -> window.end > time)
                .findFirst();
    }

    /** Returns the period of a recurring reservation. */
    public static int periodDays(Recurrence repeat) {
        return repeat == Recurrence.RECURRENCE_WEEKLY ? 7 : 1;
    }

    /** Falls back to UTC for an unknown zone, so that a new leader with an older time-zone database does not fail. */
    private static ZoneId zone(AdvanceReservation reservation) {
        try {
            return reservation.getTimeZone().isEmpty() ? ZoneOffset.UTC : ZoneId.of(reservation.getTimeZone());
        } catch (DateTimeException unknown) {
            return ZoneOffset.UTC;
        }
    }

    private static Window at(AdvanceReservation reservation, long start) {
        return new Window(reservation, start, start + reservation.getDurationMillis(), false, List.of());
    }

    public String name() {
        return reservation.getName();
    }

    /** Returns whether the jobs that still run on its nodes when it begins are evicted. A rolling maintenance waits for them. */
    public boolean preempts() {
        return !preallocated && reservation.getMaintenance().isEmpty();
    }

    /** Returns this window with an earlier start. */
    public Window startingBy(long time) {
        return time < start ? new Window(reservation, time, end, preallocated, yieldsTo) : this;
    }

    public boolean hasNode(String node) {
        return Collections.binarySearch(reservation.getNodesList(), node) >= 0;
    }

    /** Returns whether the reservation admits the tenant, which is given with its ancestors. */
    public boolean admits(List<String> path) {
        return !Collections.disjoint(reservation.getTenantsList(), path);
    }

    /** Names a pre-allocation without spelling out its tenant or job, since other tenants read it. */
    static String alias(String name) {
        return HexFormat.of().toHexDigits(name.hashCode());
    }

    /** Describes the window for users. */
    public String describe() {
        return (preallocated
                        ? "pre-allocation " + alias(name()) + " for a recurring job"
                        : "reservation " + name() + (preempts() ? "" : " for rolling maintenance"))
                + " ("
                + Words.counted(reservation.getNodesCount(), "node") + ", "
                + Instant.ofEpochSecond(start / 1_000) + " to " + Instant.ofEpochSecond(end / 1_000)
                + (reservation.getRepeat() == Recurrence.RECURRENCE_UNSPECIFIED ? "" : ", recurring") + ")";
    }

    public static List<String> names(List<Window> windows) {
        return windows.isEmpty()
                ? List.of()
                : windows.stream().map(Window::name).toList();
    }
}
