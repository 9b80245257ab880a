package io.surestate.cli.resource;

import io.surestate.api.v1.ChangeResourcesResponse;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Recurrence;
import io.surestate.api.v1.ResourceAction;
import java.util.List;
import java.util.stream.IntStream;

/** Warns of reservations that were stored although they have ended. An export may hold them, but so may a mistyped date. */
final class ReservationWarnings {
    private ReservationWarnings() {}

    static List<String> of(List<ConfigResource> applied, ChangeResourcesResponse response, long nowMillis) {
        return IntStream.range(0, response.getResultsCount())
                .filter(i -> response.getResults(i).getAction() != ResourceAction.RESOURCE_ACTION_UNCHANGED)
                .mapToObj(i -> applied.get(i).getReservation())
                .filter(reservation -> reservation.getStartMillis() != 0
                        && reservation.getRepeat() == Recurrence.RECURRENCE_UNSPECIFIED)
                .filter(reservation -> reservation.getStartMillis() + reservation.getDurationMillis() <= nowMillis)
                .map(reservation -> "reservation/" + reservation.getName() + " has ended, and reserves nothing")
                .toList();
    }
}
