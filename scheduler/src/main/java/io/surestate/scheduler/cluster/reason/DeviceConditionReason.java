package io.surestate.scheduler.cluster.reason;

import io.surestate.api.DeviceCondition;
import io.surestate.api.Words;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCondition;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Optional;

/**
 * Names, in the reasons of waiting jobs, the conditions under which their tasks could not use a node's devices. Immutable.
 *
 * @param nodes the schedulable nodes that have such a condition
 */
public record DeviceConditionReason(List<Node> nodes) {
    public static DeviceConditionReason of(ClusterState state) {
        return new DeviceConditionReason(state.nodes().stream()
                .filter(entry -> !entry.deviceConditions().isEmpty() && entry.schedulable())
                .map(NodeEntry::node)
                .toList());
    }

    /**
     * Returns a text such as {@code 2 nodes with devices that are not ready (imex on gpu-1: ...)}, or an empty one if
     * no condition affects the job.
     */
    public String describe(Job job) {
        List<Node> blocked =
                nodes.stream().filter(node -> blocking(node, job).isPresent()).toList();
        if (blocked.isEmpty()) {
            return "";
        }
        NodeCondition first = blocking(blocked.get(0), job).orElseThrow();
        return Words.counted(blocked.size(), "node") + " with devices that are not ready (" + first.getName() + " on "
                + blocked.get(0).getName() + ": " + first.getReason() + ")";
    }

    private static Optional<NodeCondition> blocking(Node node, Job job) {
        return job.getSpec().getGroupsList().stream()
                .flatMap(group -> DeviceCondition.blocking(node.getStatus(), group).stream())
                .findFirst();
    }
}
