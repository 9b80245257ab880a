package io.surestate.scheduler.maintenance;

import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatchOrBuilder;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Holds what one step of a maintenance is decided on. Immutable.
 *
 * @param now is a timestamp
 */
record Moment(ClusterState state, Maintenance maintenance, long now) {
    /** After a rack has booted, its trays need a while to register with the fabric, and its checks to notice that. */
    private static final long SETTLE_MILLIS = 10 * 60_000;

    /** Returns how long the nodes of a batch may need to be whole again after a boot. */
    long settleMillis() {
        return Math.min(SETTLE_MILLIS, maintenance.getTimeoutMillis());
    }

    /** Returns whether the batches store their {@link Updates}. */
    boolean storesUpdates() {
        return state.meta().getFeatureLevel() >= FeatureLevels.CLOSURES;
    }

    long clusterMillis() {
        return ClusterTime.at(now, state).millis();
    }

    /** Returns a node of the maintenance, unless it is skipped or has been removed. */
    Optional<NodeEntry> node(String name) {
        return Collections.binarySearch(maintenance.getSkipList(), name) >= 0 ? Optional.empty() : state.node(name);
    }

    List<NodeEntry> nodes(MaintenanceBatchOrBuilder batch) {
        return batch.getNodesList().stream()
                .flatMap(name -> node(name).stream())
                .toList();
    }

    /** Returns the cordon that closes a node for this maintenance. */
    Cordon.Builder cordon() {
        return Cordon.newBuilder().setMaintenance(maintenance.getName()).setReason(title());
    }

    /** Returns a cordon that is handed over to the operator. */
    Cordon lastingCordon(String why) {
        return Cordon.newBuilder()
                .setReason("maintenance " + maintenance.getName() + ": " + why)
                .build();
    }

    private String title() {
        return "maintenance " + maintenance.getName()
                + (maintenance.getReason().isEmpty() ? "" : ": " + maintenance.getReason());
    }
}
