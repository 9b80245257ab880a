package io.surestate.statemachine.ledger;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Recurrence;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.WindowStart;
import io.surestate.statemachine.state.SchedulingPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Keeps one tenant off the nodes of the advance reservations that do not admit it. For one command; times are timestamps. */
final class ReservationCheck {
    private static final long DAY_MILLIS = 86_400_000;
    private static final long WEEK_MILLIS = 7 * DAY_MILLIS;

    private final List<Window> closed = new ArrayList<>();

    /** The present or next window of a reservation. */
    private record Window(AdvanceReservation reservation, long start) {
        long end() {
            return start + reservation.getDurationMillis();
        }
    }

    /** @param known the starts that the leader has looked up */
    ReservationCheck(SchedulingPolicy policy, String tenant, long now, List<WindowStart> known) {
        List<String> path = Stream.concat(
                        Stream.of(tenant), policy.ancestry(tenant).stream().map(Tenant::getName))
                .toList();
        for (AdvanceReservation reservation : policy.reservations()) {
            if (Collections.disjoint(reservation.getTenantsList(), path)) {
                Window window = notEndedAt(new Window(reservation, start(reservation, known)), now);
                if (window.end() > now) {
                    closed.add(window);
                }
            }
        }
    }

    private static long start(AdvanceReservation reservation, List<WindowStart> known) {
        return known.stream()
                .filter(start -> start.getRevision() == reservation.getRevision()
                        && start.getReservation().equals(reservation.getName()))
                .mapToLong(WindowStart::getStartMillis)
                .findFirst()
                .orElse(reservation.getStartMillis());
    }

    /**
     * Repeats a window with a fixed period, because apply must not read the time-zone database. That misses a change of daylight saving
     * only if the reservation was put, or its window ended, while the command was under way.
     */
    private static Window notEndedAt(Window window, long now) {
        Recurrence repeat = window.reservation().getRepeat();
        if (window.end() > now || repeat == Recurrence.RECURRENCE_UNSPECIFIED) {
            return window;
        }
        long period = repeat == Recurrence.RECURRENCE_WEEKLY ? WEEK_MILLIS : DAY_MILLIS;
        return new Window(window.reservation(), window.start() + ((now - window.end()) / period + 1) * period);
    }

    /**
     * Adds a conflict for each placement of a gang whose node is reserved before the gang ends.
     *
     * @param nodes of the placements, in their order
     */
    void check(List<String> nodes, long until, Conflicts conflicts) {
        List<Window> overlapped =
                closed.stream().filter(window -> window.start() < until).toList();
        for (int i = 0; !overlapped.isEmpty() && i < nodes.size(); i++) {
            String node = nodes.get(i);
            conflicts.aboutPlacement(i);
            overlapped.stream()
                    .filter(window ->
                            Collections.binarySearch(window.reservation().getNodesList(), node) >= 0)
                    .findFirst()
                    .ifPresent(window -> conflicts.reserved(
                            node,
                            window.reservation().getName(),
                            Instant.ofEpochSecond(window.start() / 1_000) + " to "
                                    + Instant.ofEpochSecond(window.end() / 1_000)
                                    + " (expected: another node, or a time limit that ends before that)"));
        }
        conflicts.aboutTheGang();
    }
}
