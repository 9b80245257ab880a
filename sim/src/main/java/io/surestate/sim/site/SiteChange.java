package io.surestate.sim.site;

import io.surestate.api.v1.AdvanceReservation;
import java.util.Optional;

/** Describes what happened to the nodes of a site within the window of a replay. */
public sealed interface SiteChange {

    long timeMillis();

    /** Says that from this time on a node took no new jobs, or took them again. */
    record Outage(long timeMillis, String node, boolean begins) implements SiteChange {}

    /** Says that from this time on the reservation with this name was that one, or did not exist. */
    record Reservation(long timeMillis, String name, Optional<AdvanceReservation> after) implements SiteChange {}
}
