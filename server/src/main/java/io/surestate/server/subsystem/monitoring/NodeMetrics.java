package io.surestate.server.subsystem.monitoring;

import io.surestate.api.Quotas;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Counts the nodes and devices of a state. Pure. */
public final class NodeMetrics {
    /** The one metric of {@link #states}. */
    public static final String STATE = "surestate_node_state";

    public static final String STATE_DESCRIPTION =
            "Always 1; the label state is the node's state, as in surestate_cluster_nodes";

    private static final List<String> NODE_STATES =
            List.of("ready", "cordoned", "draining", "unhealthy", "suspected", "lost", "fenced", "planned");
    private static final List<String> DEVICE_STATES = List.of("free", "allocated", "quarantined", "unavailable");
    private static final int LABEL_VALUES_MAX = 100;

    private NodeMetrics() {}

    static void sample(ClusterState state, Samples samples) {
        NODE_STATES.forEach(name -> samples.add(Metric.CLUSTER_NODES, 0, name));
        LabelLimit conditions = new LabelLimit(LABEL_VALUES_MAX);
        LabelLimit models = new LabelLimit(LABEL_VALUES_MAX);
        for (NodeEntry entry : state.nodes()) {
            NodeStatus status = entry.node().getStatus();
            samples.add(Metric.CLUSTER_NODES, 1, stateOf(entry));
            if (status.getState() != NodeState.NODE_STATE_LOST) {
                status.getConditionsList()
                        .forEach(condition ->
                                samples.add(Metric.CLUSTER_CONDITIONS, 1, conditions.of(condition.getName())));
            }
            if (entry.registered()) {
                sampleDevices(entry, models, samples);
            }
        }
    }

    /** A partitioned device counts as its partitions. */
    private static void sampleDevices(NodeEntry entry, LabelLimit models, Samples samples) {
        for (Device device : entry.node().getSpec().getDevicesList()) {
            if (entry.capacity().devices().has(device.getOrdinal())) {
                String model = models.of(device.getModel());
                String state = stateOf(entry, device.getOrdinal());
                DEVICE_STATES.forEach(name -> samples.flag(
                        Metric.CLUSTER_DEVICES, name.equals(state), Quotas.name(device.getKind()), model, name));
            }
        }
    }

    private static String stateOf(NodeEntry entry, int device) {
        if (entry.quarantined(device)) {
            return "quarantined";
        }
        if (entry.occupied().devices().has(device)) {
            return "allocated";
        }
        return entry.schedulable() ? "free" : "unavailable";
    }

    private static String stateOf(NodeEntry entry) {
        NodeStatus status = entry.node().getStatus();
        if (status.getFencedMillis() != 0) {
            return "fenced";
        }
        if (Maintenances.isRepairing(status)) {
            return "maintenance";
        }
        if (entry.ready() && status.getCordon().getAutomatic()) {
            return "unhealthy";
        }
        if (entry.ready() && entry.cordoned()) {
            return entry.draining() ? "draining" : "cordoned";
        }
        return status.getState().name().replace("NODE_STATE_", "").toLowerCase(Locale.ROOT);
    }

    /** One line for each node, whose names need no escaping. */
    static String states(ClusterState state) {
        return state.nodes().stream()
                .map(entry -> STATE + "{node=\"" + entry.node().getName() + "\",state=\"" + stateOf(entry) + "\"} 1\n")
                .collect(Collectors.joining(
                        "", "# HELP " + STATE + " " + STATE_DESCRIPTION + "\n# TYPE " + STATE + " gauge\n", ""));
    }
}
