package io.surestate.scheduler.summary;

import io.surestate.api.DeviceCondition;
import io.surestate.api.HostRanges;
import io.surestate.api.Names;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NamedChannels;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Says what has become of the NVLinks on which a running job relies. It is pure. */
final class NvlinkWarnings {
    private NvlinkWarnings() {}

    /** Warns if the jobs that share this job's channel are in several domains. */
    static Optional<String> ofChannel(ClusterState state, Job job) {
        if (!NamedChannels.isMember(job)) {
            return Optional.empty();
        }
        String channel = job.getSpec().getImexChannel();
        long domains = state.imexMembers(job.getTenant(), channel).stream()
                .flatMap(member -> state.node(member.getNode()).stream())
                .filter(NodeEntry::ready)
                .map(node -> Supernodes.nvlinkDomain(node.node().getSpec()))
                .distinct()
                .count();
        return domains < 2
                ? Optional.empty()
                : Optional.of(
                        "the jobs of imexChannel " + channel + " need one nvlink domain, but now have " + domains);
    }

    /** Names each condition of NVLinks with the nodes that have it under a task with devices. */
    static List<String> ofNodes(ClusterState state, List<Task> tasks) {
        Map<String, Set<String>> nodes = new TreeMap<>();
        for (Task task : tasks) {
            for (NodeCondition condition :
                    state.node(task.getNode()).orElseThrow().node().getStatus().getConditionsList()) {
                if (concernsLinks(condition.getName()) && hasDevices(state, task)) {
                    nodes.computeIfAbsent(condition.getName(), first -> new TreeSet<>())
                            .add(task.getNode());
                }
            }
        }
        return nodes.entrySet().stream()
                .map(condition ->
                        "condition " + condition.getKey() + " on " + HostRanges.of(List.copyOf(condition.getValue())))
                .toList();
    }

    private static boolean concernsLinks(String condition) {
        return condition.equals(DeviceCondition.NVLINK_FABRIC.conditionName())
                || condition.startsWith(Names.INACTIVE_LINKS_PREFIX);
    }

    private static boolean hasDevices(ClusterState state, Task task) {
        return state.allocation(task.getNode(), task.getAllocationId())
                .filter(allocation -> allocation.getClaim().getDevicesCount() > 0)
                .isPresent();
    }
}
