package io.surestate.scheduler.calendar;

import io.surestate.api.v1.AdvanceReservation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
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

    /** Returns a copy that also has the windows of these pre-allocations. */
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

    /** Returns a copy in which the windows of these names begin by these times. */
    public ReservationCalendar startingBy(Map<String, Long> starts) {
        return starts.isEmpty()
                ? this
                : new ReservationCalendar(
                        windows.stream()
                                .map(window -> window.startingBy(starts.getOrDefault(window.name(), window.start())))
                                .toList(),
                        now);
    }

    /**
     * Returns the windows whose nodes a job cannot use if it starts now and runs for this long.
     *
     * @param path the job's tenant and its ancestors
     */
    public List<Window> closedTo(List<String> path, long duration) {
        return windows.isEmpty()
                ? windows
                : windows.stream()
                        .filter(window -> window.start() < now + duration && !window.admits(path))
                        .toList();
    }

    /** Returns when a further window is next {@link #closedTo} such a job, or {@link Long#MAX_VALUE}. */
    public long nextClosing(List<String> path, long duration) {
        return windows.stream()
                .filter(window -> window.start() >= now + duration && !window.admits(path))
                .mapToLong(window -> window.start() - duration + 1)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the windows that have begun. */
    public List<Window> active() {
        return windows.stream().filter(window -> window.start() <= now).toList();
    }

    /** Returns when the next window starts or ends, or {@link Long#MAX_VALUE} if none does. */
    public long nextChange() {
        return windows.stream()
                .mapToLong(window -> window.start() > now ? window.start() : window.end())
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
