package io.surestate.server.api.request;

import io.surestate.api.v1.Plan;
import io.surestate.api.v1.Recurrence;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.WindowStart;
import io.surestate.scheduler.calendar.Window;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.function.Predicate;

/** Looks up the windows of reservations that depend on the time-zone database, which apply must not read. */
final class WindowStarts {
    private WindowStarts() {}

    /** Adds them to a command that the ledger checks against reservations. */
    static void addTo(Envelope.Builder command, ClusterState state, long now) {
        if (!state.quotas().isEnabled()) {
            return;
        }
        if (command.hasCommitPlan()) {
            Plan plan = command.getCommitPlan().getPlan();
            command.getCommitPlanBuilder().addAllWindowStarts(of(state, window -> touches(plan, window), now));
        } else if (command.hasHoldPlan()) {
            Plan plan = command.getHoldPlan().getPlan();
            command.getHoldPlanBuilder().addAllWindowStarts(of(state, window -> touches(plan, window), now));
        } else if (command.hasConfirmHold()) {
            command.getConfirmHoldBuilder().addAllWindowStarts(of(state, any -> true, now));
        } else if (command.hasRenewHold()) {
            command.getRenewHoldBuilder().addAllWindowStarts(of(state, any -> true, now));
        }
    }

    private static boolean touches(Plan plan, Window window) {
        return plan.getGangsList().stream()
                .flatMap(gang -> gang.getPlacementsList().stream())
                .anyMatch(placement -> window.hasNode(placement.getNode()));
    }

    private static List<WindowStart> of(ClusterState state, Predicate<Window> wanted, long now) {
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
