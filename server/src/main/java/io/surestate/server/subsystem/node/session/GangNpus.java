package io.surestate.server.subsystem.node.session;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.HcclDevice;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the Ascend NPUs of a gang, from which its agents write HCCL's rank table. Pure. */
final class GangNpus {
    /** Agents write the versions 1.0 and 1.2. Source: pkg/ranktable/factory.go of Huawei's ascend-operator. */
    private static final String NEEDS_TABLE_VERSION_2 = "Ascend 950";

    private GangNpus() {}

    /**
     * By node, in rank order. Empty where a table would be wrong: for a single task, for a gang whose members change, for tasks that
     * share an NPU or whose ranks alternate between nodes, for the Ascend 950, and if an agent has not described its NPUs.
     */
    static Map<String, List<HcclDevice>> of(ClusterState state, JobEntry job) {
        List<TaskGroup> groups = job.job().getSpec().getGroupsList().stream()
                .filter(group -> !GroupSize.independent(group))
                .toList();
        if (job.gangTasks().size() < 2
                || groups.stream().anyMatch(GroupSize::elastic)
                || groups.stream().noneMatch(GangNpus::hasDevices)) {
            return Map.of();
        }
        Map<String, List<HcclDevice>> byNode = new HashMap<>();
        String previous = "";
        for (Task task : job.gangTasks()) {
            Optional<Allocation> allocation = state.allocation(task.getNode(), task.getAllocationId());
            if (allocation.isEmpty()
                    && job.group(task.getGroup()).filter(GangNpus::hasDevices).isPresent()) {
                // It has ended already, and without its NPUs the ranks would differ from those in its peers' tables.
                return Map.of();
            }
            List<Device> npus = allocation
                    .map(held -> npus(state.node(held.getNode()).orElseThrow(), held))
                    .orElse(List.of());
            if (npus.isEmpty()) {
                continue;
            }
            if (byNode.containsKey(task.getNode()) && !previous.equals(task.getNode())) {
                return Map.of();
            }
            previous = task.getNode();
            List<HcclDevice> ofNode = byNode.computeIfAbsent(previous, node -> new ArrayList<>());
            for (Device npu : npus) {
                if (!npu.hasHccl()
                        || npu.getModel().startsWith(NEEDS_TABLE_VERSION_2)
                        || ofNode.contains(npu.getHccl())) {
                    return Map.of();
                }
                ofNode.add(npu.getHccl());
            }
        }
        return Collections.unmodifiableMap(byNode);
    }

    private static boolean hasDevices(TaskGroup group) {
        return group.getResources().getDevicesCount() > 0 || group.getAllDevices();
    }

    private static List<Device> npus(NodeEntry node, Allocation allocation) {
        Set<Integer> held = allocation.getClaim().getDevicesList().stream()
                .map(DeviceShare::getOrdinal)
                .collect(Collectors.toSet());
        return node.node().getSpec().getDevicesList().stream()
                .filter(device -> device.getKind() == DeviceKind.DEVICE_KIND_NPU && held.contains(device.getOrdinal()))
                .sorted(Comparator.comparingInt(device -> device.getHccl().getDeviceId()))
                .toList();
    }
}
