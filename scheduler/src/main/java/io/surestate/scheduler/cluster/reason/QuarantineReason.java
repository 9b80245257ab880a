package io.surestate.scheduler.cluster.reason;

import io.surestate.api.Words;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.stream.Collectors;

/** Names the quarantined devices in the reasons of waiting jobs. Pure. */
public final class QuarantineReason {
    private static final int LISTED_MAX = 3;

    private QuarantineReason() {}

    /** Returns whether the job asks for devices. */
    public static boolean concerns(Job job) {
        return job.getSpec().getGroupsList().stream()
                .anyMatch(group -> group.getResources().getDevicesCount() > 0);
    }

    /**
     * Returns a text such as {@code 1 device quarantined (device 3 of gpu-1: Xid 79)}, or an empty one if the
     * schedulable nodes have none.
     */
    public static String of(ClusterState state) {
        List<Node> nodes = nodes(state);
        long count = nodes.stream()
                .mapToLong(node -> node.getStatus().getQuarantinedCount())
                .sum();
        String listed = nodes.stream()
                .flatMap(node -> node.getStatus().getQuarantinedList().stream()
                        .map(device -> "device " + device.getOrdinal() + " of " + node.getName() + ": "
                                + (device.getUntilMillis() == 0 ? "" : "on probation after: ") + device.getReason()))
                .limit(LISTED_MAX)
                .collect(Collectors.joining("; "));
        return count == 0
                ? ""
                : Words.counted(count, "device") + " quarantined (" + listed + (count > LISTED_MAX ? "; ..." : "")
                        + ")";
    }

    /** Returns the schedulable nodes that have a quarantined device. */
    public static List<Node> nodes(ClusterState state) {
        return state.nodes().stream()
                .filter(entry -> entry.node().getStatus().getQuarantinedCount() > 0 && entry.schedulable())
                .map(NodeEntry::node)
                .toList();
    }
}
