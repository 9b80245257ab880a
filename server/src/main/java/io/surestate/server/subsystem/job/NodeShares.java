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
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Measures the part of a node that goes with a task's accelerators, or with one core. Where the nodes that the task could get differ, it is
 * the smallest, so that a default keeps no job from a node. Pure.
 */
final class NodeShares {
    private static final int WHOLE_MILLI = 1_000;
    private static final int MEBIBYTE_SHIFT = 20;

    private NodeShares() {}

    /**
     * Holds all that the share of a task depends on, apart from the nodes.
     *
     * @param needs has only the group's selector and pools, and the cores and memory that it states
     * @param accelerators has the alternatives of the task's accelerators, or is absent for the share of one core
     * @param partitions are those that the job names, and none if it may use any node
     */
    record Request(TaskGroup needs, Optional<List<Resources>> accelerators, List<String> partitions) {
        static Request ofCore(TaskGroup group, List<JobClass> partitions) {
            return new Request(needs(group), Optional.empty(), names(partitions));
        }

        static Request ofAccelerators(ClusterState state, TaskGroup group, List<JobClass> partitions) {
            return new Request(
                    needs(group),
                    Optional.of(state.accelerators().alternatives(group.getResources())),
                    names(partitions));
        }

        private static TaskGroup needs(TaskGroup group) {
            return TaskGroup.newBuilder()
                    .addAllNodeSelector(group.getNodeSelectorList())
                    .addAllPools(group.getPoolsList())
                    .setResources(Resources.newBuilder()
                            .setCpuMillicores(group.getResources().getCpuMillicores())
                            .setMemoryBytes(group.getResources().getMemoryBytes()))
                    .build();
        }

        private static List<String> names(List<JobClass> partitions) {
            return partitions.stream().map(JobClass::getName).toList();
        }
    }

    /** A part of a node. */
    record Share(long millicores, long memoryBytes) {
        private static Share of(NodeEntry node, long part, long whole) {
            long mebibytes = node.capacity().memoryBytes() >> MEBIBYTE_SHIFT;
            return new Share(NodeShares.millicores(node) * part / whole, (mebibytes * part / whole) << MEBIBYTE_SHIFT);
        }

        private Share least(Share other) {
            return new Share(Math.min(millicores, other.millicores), Math.min(memoryBytes, other.memoryBytes));
        }

        private Share plus(Share other) {
            return new Share(millicores + other.millicores, memoryBytes + other.memoryBytes);
        }
    }

    /** Returns the share, or empty if no known node could take the task. */
    static Optional<Share> smallest(ClusterState state, Request request) {
        TaskGroup needs = request.needs();
        LabelSelector selector = LabelSelector.of(needs.getNodeSelectorList());
        return state.nodes().stream()
                .map(new ExpectedNodes(state)::next)
                .filter(entry -> hasRoom(entry, needs.getResources())
                        && isInAny(request.partitions(), entry.node().getSpec())
                        && NodePools.admits(needs, entry.node().getSpec().getPool())
                        && selector.matches(entry.node().getName(), entry.node().getSpec()))
                .flatMap(entry -> shares(entry, request))
                .reduce(Share::least);
    }

    private static boolean hasRoom(NodeEntry node, Resources stated) {
        return millicores(node) >= Math.max(1, stated.getCpuMillicores())
                && node.capacity().memoryBytes() >= Math.max(1, stated.getMemoryBytes());
    }

    private static long millicores(NodeEntry node) {
        return node.capacity().cores().totalMilli();
    }

    private static boolean isInAny(List<String> partitions, NodeSpec node) {
        return partitions.isEmpty() || !Collections.disjoint(partitions, node.getJobClassesList());
    }

    /** Returns whether the request is for devices that do a node's main work. */
    static boolean isAccelerator(DeviceRequest request) {
        return request.getKind() == DeviceKind.DEVICE_KIND_GPU || request.getKind() == DeviceKind.DEVICE_KIND_NPU;
    }

    private static Stream<Share> shares(NodeEntry node, Request request) {
        return request.accelerators()
                .map(alternatives -> alternatives.stream().flatMap(one -> ofAccelerators(node, one).stream()))
                .orElseGet(() -> Stream.of(Share.of(node, WHOLE_MILLI, millicores(node))));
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
