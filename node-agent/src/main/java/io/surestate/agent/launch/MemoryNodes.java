package io.surestate.agent.launch;

import io.surestate.agent.discovery.GpuMemoryNodes;
import io.surestate.agent.environment.PooledVariables;
import io.surestate.api.ExpansionMemory;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Chooses the NUMA nodes that a task may take memory from. Thread-safe.
 *
 * @param isolatesGpus keeps also a task that is not aligned off the memory of other tasks' GPUs, where the kernel would put its page cache
 */
record MemoryNodes(NodeSpec node, GpuMemoryNodes gpuMemory, boolean isolatesGpus) {
    /** Returns none if the task may use all. */
    NavigableSet<Integer> of(DesiredTask task, Set<Integer> cores) {
        List<Device> devices = ownAndPeers(task);
        NavigableSet<Integer> nodes =
                task.getGroup().getResources().getNumaAligned() ? aligned(task, cores) : new TreeSet<>();
        if (nodes.isEmpty() && isolatesGpus && gpuMemory.exist()) {
            nodes.addAll(gpuMemory.withCpus());
            node.getNumaList().forEach(numa -> nodes.add(numa.getId()));
        }
        if (!nodes.isEmpty()) {
            PooledVariables.numaNode(task).ifPresent(nodes::add);
            // The driver allocates GPU memory from the kernel, which refuses a NUMA node outside the caller's cpuset.
            devices.forEach(device -> nodes.addAll(memoryOf(device)));
        }
        return nodes;
    }

    /** A GPU that a plug-in lists without its address could be any of those that no other device is. */
    private Set<Integer> memoryOf(Device device) {
        if (!device.getPciAddress().isEmpty() || device.getKind() != DeviceKind.DEVICE_KIND_GPU) {
            return gpuMemory.of(device);
        }
        Set<Integer> unclaimed = new TreeSet<>(gpuMemory.all());
        node.getDevicesList().forEach(other -> unclaimed.removeAll(gpuMemory.of(other)));
        return unclaimed;
    }

    /** Returns those of its cores and of its expansion memory, or none if it has no cores. */
    private NavigableSet<Integer> aligned(DesiredTask task, Set<Integer> cores) {
        NavigableSet<Integer> nodes = node.getNumaList().stream()
                .filter(numa -> numa.getCoreIdsList().stream().anyMatch(cores::contains))
                .map(NumaNode::getId)
                .collect(Collectors.toCollection(TreeSet::new));
        if (!nodes.isEmpty()) {
            nodes.addAll(ExpansionMemory.idsFor(task.getAllocation().getClaim(), node));
        }
        return nodes;
    }

    private List<Device> ownAndPeers(DesiredTask task) {
        Set<Integer> ordinals = new TreeSet<>();
        task.getAllocation().getClaim().getDevicesList().forEach(share -> ordinals.add(share.getOrdinal()));
        task.getDevicePeersList().forEach(peer -> ordinals.addAll(peer.getOrdinalsList()));
        return node.getDevicesList().stream()
                .filter(device -> ordinals.contains(device.getOrdinal()))
                .toList();
    }
}
