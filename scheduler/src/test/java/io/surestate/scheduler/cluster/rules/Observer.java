package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.util.List;
import java.util.function.Consumer;

/** Sees what a {@link Driver} does. */
interface Observer {
    Observer NONE = new Observer() {};

    /** Sees a plan before it is committed, with the reservations from before its pass. */
    default void planned(Driver driver, Plan plan, List<BackfillReservation> before) {}

    default void atRest(Driver driver) {}

    /** Sees a command that reports a fault, before it is applied. */
    default void failing(Driver driver, Consumer<VirtualCluster> fault) {}
}
