package io.surestate.agent.core;

import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.RepairOrder;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The node's health checks and repairs, as the protocol sees them. Agent thread only. */
public interface NodeHealthService {
    /** Of a node without hooks. */
    NodeHealthService NONE = Optional::empty;

    /** What the servers should know; empty = the node has no hooks. */
    Optional<HealthReport> report();

    /** The repair that the servers want, as of their newest desired state. */
    default void order(Optional<RepairOrder> repair) {}

    /**
     * Starts what is due at this time of the boot clock, and collects results.
     *
     * @param idle whether all tasks of the node have ended and are released
     */
    default void poll(long nowMillis, BooleanSupplier idle) {}
}
