package io.surestate.server.subsystem.ledger;

import io.surestate.api.v1.Plan;
import io.surestate.api.v1.Recurrence;
import io.surestate.log.v1.WindowStart;
import io.surestate.scheduler.calendar.Window;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.function.Predicate;

/** Looks up the windows of reservations that depend on the time-zone database, which apply must not read. Pure. */
final class WindowStarts {
    private WindowStarts() {}

    /** Those on the nodes of a plan. */
    static List<WindowStart> of(ClusterState state, Plan plan, long now) {
        return of(
                state,
                window -> plan.getGangsList().stream()
                        .flatMap(gang -> gang.getPlacementsList().stream())
                        .anyMatch(placement -> window.hasNode(placement.getNode())),
                now);
    }

    /** None unless the ledger checks reservations. */
    static List<WindowStart> of(ClusterState state, Predicate<Window> wanted, long now) {
        if (!state.quotas().isEnabled()) {
            return List.of();
        }
        return state.policy().reservations().stream()
                .filter(reservation -> reservation.getRepeat() != Recurrence.RECURRENCE_UNSPECIFIED
                        && !reservation.getTimeZone().isEmpty())
                .flatMap(reservation -> Window.notEndedAt(reservation, now).stream())
                .filter(wanted)
                .map(window -> WindowStart.newBuilder()
                        .setReservation(window.name())
                        .setRevision(window.reservation().getRevision())
                        .setStartMillis(window.start())
                        .build())
                .toList();
    }
}
