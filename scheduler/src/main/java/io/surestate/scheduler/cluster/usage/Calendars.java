package io.surestate.scheduler.cluster.usage;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.statemachine.state.ClusterState;
import java.util.Collection;
import java.util.Map;

/**
 * Builds every calendar of a state's reservations, so that all readers agree on the windows. That of a rolling maintenance begins
 * as soon as its nodes will be empty, even if the maintenance has not stored that yet. Times are timestamps. Immutable.
 */
public final class Calendars {
    private final Collection<AdvanceReservation> reservations;
    private final Map<String, Long> emptyingEnds;

    Calendars(ClusterState state, long now) {
        reservations = state.policy().reservations();
        emptyingEnds = LastEnds.ofMaintenanceReservations(state, now);
    }

    /** Returns the calendar of the present. */
    public static ReservationCalendar of(ClusterState state, long now) {
        return new Calendars(state, now).at(now);
    }

    ReservationCalendar at(long time) {
        return ReservationCalendar.at(reservations, time).startingBy(emptyingEnds);
    }
}
