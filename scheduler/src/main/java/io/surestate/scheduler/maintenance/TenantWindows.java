package io.surestate.scheduler.maintenance;

import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.usage.LastEnds;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the reservations of tenants that a repair would cut into. Times are timestamps. Immutable. */
final class TenantWindows {
    private static final Comparator<Window> EARLIEST = Comparator.comparingLong(Window::start);

    private final Map<String, Window> next = new TreeMap<>();
    private final long now;
    private final long repairMillis;

    /** A repair gets twice its expected time, within its timeout, since the estimate is only an average. */
    TenantWindows(Moment at, Timetable timetable) {
        now = at.now();
        repairMillis = Math.min(
                2 * timetable.repairMillis(),
                at.maintenance().getTimeoutMillis() + at.maintenance().getStableAfterMillis());
        at.state().policy().reservations().stream()
                .filter(reservation -> reservation.getTenantsCount() > 0)
                .flatMap(reservation -> Window.notEndedAt(reservation, now).stream())
                .sorted(EARLIEST)
                .forEach(window -> window.reservation().getNodesList().forEach(node -> next.putIfAbsent(node, window)));
    }

    /** Returns a window on the batch's nodes that is open now, or that opens before the batch would be back. */
    Optional<Window> of(Occupancy batch) {
        long back = (batch.emptyBy() == LastEnds.NEVER ? now : batch.emptyBy()) + repairMillis;
        return batch.nodes().stream()
                .map(NodeEntry::node)
                .map(node -> next.get(node.getName()))
                .filter(Objects::nonNull)
                .filter(window -> window.start() < back)
                .max(Comparator.comparingLong(Window::end));
    }
}
