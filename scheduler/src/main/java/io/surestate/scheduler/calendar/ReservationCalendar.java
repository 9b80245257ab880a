package io.surestate.scheduler.calendar;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.JobSpec;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The present or next window of each advance reservation, at one moment. Immutable. */
public record ReservationCalendar(List<Window> windows, long now) {
    public static ReservationCalendar at(Collection<AdvanceReservation> reservations, long now) {
        return new ReservationCalendar(
                reservations.stream()
                        .flatMap(reservation -> Window.notEndedAt(reservation, now).stream())
                        .toList(),
                now);
    }

    /** With the windows of these as well. */
    public ReservationCalendar with(List<PreallocatedNodes> preallocated) {
        return preallocated.isEmpty()
                ? this
                : new ReservationCalendar(
                        Stream.concat(
                                        windows.stream(),
                                        preallocated.stream()
                                                .filter(kept -> !kept.names().isEmpty())
                                                .map(kept -> kept.window(now)))
                                .toList(),
                        now);
    }

    /**
     * The windows whose nodes a job cannot use if it runs from now on for this long.
     *
     * @param path its tenant and the ancestors
     */
    public List<Window> closedTo(List<String> path, long duration) {
        return windows.isEmpty()
                ? windows
                : windows.stream()
                        .filter(window -> window.start() < now + duration && !window.admits(path))
                        .toList();
    }

    /** The same for a queued job with these needs, to which a pre-allocation may yield. */
    public List<Window> closedTo(List<String> path, long duration, JobSpec needs) {
        List<Window> closed = closedTo(path, duration);
        return closed.isEmpty()
                ? closed
                : closed.stream()
                        .filter(window -> !window.yieldsTo().contains(needs))
                        .toList();
    }

    /** The windows that have begun. */
    public List<Window> active() {
        return windows.stream().filter(window -> window.start() <= now).toList();
    }

    /** When the next window starts or ends; {@link Long#MAX_VALUE} = never. */
    public long nextChange() {
        return windows.stream()
                .mapToLong(window -> window.start() > now ? window.start() : window.end())
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
