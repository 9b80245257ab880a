package io.surestate.scheduler.maintenance;

import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatchOrBuilder;
import io.surestate.scheduler.cluster.job.ClusterTime;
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

    /** Returns an ordinary cordon, which only an operator ends. */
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
