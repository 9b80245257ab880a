package io.surestate.server.subsystem.job;

import io.surestate.api.LabelSelector;
import io.surestate.api.NodePools;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.ledger.DeviceMatch;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Measures the part of a node that goes with a task's accelerators, or with one core. Where the nodes that the task could get differ, it is
 * the smallest, so that a default keeps no job from a node. Immutable.
 */
final class NodeShares {
    private static final int WHOLE_MILLI = 1_000;
    private static final int MEBIBYTE_SHIFT = 20;

    private final List<Resources> requests;
    private final List<NodeEntry> nodes = new ArrayList<>();

    /** A part of a node. */
    record Share(long millicores, long memoryBytes) {
        private static Share of(NodeEntry node, long part, long whole) {
            long mebibytes = node.usage().capacityMemoryBytes() >> MEBIBYTE_SHIFT;
            return new Share(
                    node.usage().capacityCoreMilli() * part / whole, (mebibytes * part / whole) << MEBIBYTE_SHIFT);
        }

        private Share least(Share other) {
            return new Share(Math.min(millicores, other.millicores), Math.min(memoryBytes, other.memoryBytes));
        }

        private Share plus(Share other) {
            return new Share(millicores + other.millicores, memoryBytes + other.memoryBytes);
        }
    }

    /** @param partitions are those that the job names, and none if it may use any node */
    NodeShares(ClusterState state, TaskGroup group, List<JobClass> partitions) {
        this.requests = state.accelerators().alternatives(group.getResources());
        LabelSelector selector = LabelSelector.of(group.getNodeSelectorList());
        ExpectedNodes expected = new ExpectedNodes(state);
        for (NodeEntry known : state.nodes()) {
            NodeEntry entry = expected.next(known);
            NodeSpec node = entry.node().getSpec();
            if (entry.usage().capacityCoreMilli()
                            >= Math.max(1, group.getResources().getCpuMillicores())
                    && entry.usage().capacityMemoryBytes()
                            >= Math.max(1, group.getResources().getMemoryBytes())
                    && isInAny(partitions, node)
                    && NodePools.admits(group, node.getPool())
                    && selector.matches(entry.node().getName(), node)) {
                nodes.add(entry);
            }
        }
    }

    private static boolean isInAny(List<JobClass> partitions, NodeSpec node) {
        return partitions.isEmpty()
                || partitions.stream().anyMatch(one -> node.getJobClassesList().contains(one.getName()));
    }

    /** Returns whether the request is for devices that do a node's main work. */
    static boolean isAccelerator(DeviceRequest request) {
        return request.getKind() == DeviceKind.DEVICE_KIND_GPU || request.getKind() == DeviceKind.DEVICE_KIND_NPU;
    }

    /** Returns the share of one core, or empty if no node is known. */
    Optional<Share> ofCore() {
        return smallest(
                node -> Optional.of(Share.of(node, WHOLE_MILLI, node.usage().capacityCoreMilli())));
    }

    /** Returns the share of the task's accelerators, or empty if no node is known to have them. */
    Optional<Share> ofAccelerators() {
        return requests.stream()
                .flatMap(request -> smallest(node -> ofAccelerators(node, request)).stream())
                .reduce(Share::least);
    }

    private Optional<Share> smallest(Function<NodeEntry, Optional<Share>> share) {
        return nodes.stream().map(share).flatMap(Optional::stream).reduce(Share::least);
    }

    private static Optional<Share> ofAccelerators(NodeEntry node, Resources request) {
        Optional<Share> sum = Optional.of(new Share(0, 0));
        for (DeviceRequest line : request.getDevicesList()) {
            if (isAccelerator(line)) {
                sum = sum.flatMap(before -> ofDevices(node, line).map(before::plus));
            }
        }
        return sum.map(Share.of(node, 1, 1)::least);
    }

    /** The partitions of a device divide its share equally. */
    private static Optional<Share> ofDevices(NodeEntry node, DeviceRequest request) {
        List<Device> devices = node.node().getSpec().getDevicesList();
        int whole = 0;
        int matching = 0;
        int parent = 0;
        for (Device device : devices) {
            whole += device.getKind() == request.getKind() && device.getParentPlusOne() == 0 ? 1 : 0;
            if (DeviceMatch.fits(device, request)) {
                matching++;
                parent = device.getParentPlusOne();
            }
        }
        if (matching < request.getCount()) {
            return Optional.empty();
        }
        long milli = request.getShareMilli() == 0 ? WHOLE_MILLI : request.getShareMilli();
        return Optional.of(Share.of(
                node, request.getCount() * milli, Math.max(1, whole) * partitions(devices, parent) * WHOLE_MILLI));
    }

    private static long partitions(List<Device> devices, int parentPlusOne) {
        return parentPlusOne == 0
                ? 1
                : devices.stream()
                        .filter(device -> device.getParentPlusOne() == parentPlusOne)
                        .count();
    }
}
