package io.surestate.agent.launch;

import io.surestate.agent.cgroup.CgroupLimits;
import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.cgroup.DeviceNode;
import io.surestate.agent.discovery.GpuMemoryNodes;
import io.surestate.agent.environment.Confinement;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.agent.environment.RdmaAccess;
import io.surestate.agent.environment.RdmaPolicy;
import io.surestate.agent.imex.ImexDevices;
import io.surestate.agent.oci.ContainerCgroup;
import io.surestate.api.ExpansionMemory;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.PooledAmount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the resource limits of tasks on this node. Thread-safe.
 *
 * @param groups empty = limits are not enforced
 * @param node the latest discovered spec
 * @param processesMax per task, threads included
 * @param isolatesGpuMemory whether every task is kept off the NUMA nodes of other tasks' GPUs
 */
public record Isolation(
        Optional<ControlGroups> groups,
        Supplier<NodeSpec> node,
        long processesMax,
        RdmaAccess rdma,
        GpuMemoryNodes gpuMemory,
        boolean isolatesGpuMemory,
        ImexDevices imex) {
    private static final Logger LOG = LoggerFactory.getLogger(Isolation.class);
    private static final int WHOLE_CORE_MILLI = 1_000;
    private static final String CONTAINER_CGROUP = "box";

    /** With the default access to RDMA. */
    public Isolation(Optional<ControlGroups> groups, Supplier<NodeSpec> node, long processesMax) {
        this(
                groups,
                node,
                processesMax,
                RdmaAccess.of(RdmaPolicy.AUTO),
                new GpuMemoryNodes(Path.of("/proc"), Path.of("/sys")),
                true,
                ImexDevices.OF_THIS_NODE);
    }

    /** No enforcement. */
    public static Isolation none(Supplier<NodeSpec> node) {
        return new Isolation(Optional.empty(), node, 0);
    }

    public Optional<ControlGroup> group(String allocationId) {
        return groups.map(all -> all.of(allocationId));
    }

    /** The cgroup that an OCI runtime makes in a task's; empty = the task has none. */
    Optional<ContainerCgroup> containerCgroup(DesiredTask task) {
        return groups.map(all -> new ContainerCgroup(
                all.cgroupPath(task.getAllocation().getId()) + "/" + CONTAINER_CGROUP, bounds(task), all.isUnified()));
    }

    /**
     * The {@code cgroup.procs} files by which a process joins a task that has a container. Under cgroup v2, a cgroup whose
     * child has controllers takes no processes (Linux, cgroup-v2.rst, "No Internal Process Constraint").
     */
    List<Path> containerProcsFiles(String allocationId) {
        return groups.stream()
                .flatMap(all -> all.of(allocationId).procsFiles().stream()
                        .map(file -> all.isUnified()
                                ? file.resolveSibling(CONTAINER_CGROUP).resolve(file.getFileName())
                                : file))
                .toList();
    }

    /** Removes what was left of groups whose allocations are not known, and by killed agents of other nodes, unless something runs in them. */
    public void sweep(Set<String> known) {
        if (groups.isEmpty()) {
            return;
        }
        try {
            for (String id : groups.get().present()) {
                if (!known.contains(id) && !groups.get().of(id).remove()) {
                    LOG.warn("Found a cgroup of unknown allocation {}", id);
                }
            }
            groups.get().sweep();
        } catch (IOException e) {
            LOG.warn("Cannot list cgroups: {}", e.toString());
        }
    }

    /** Leaves no directory in the kernel where no task needs one. */
    public void close() {
        groups.ifPresent(ControlGroups::close);
    }

    public GrantedDevices devices(DesiredTask task) {
        Confinement onHost = groups.isPresent() ? Confinement.CGROUP : Confinement.NONE;
        NodeSpec spec = node.get();
        GrantedDevices granted = rdma.applyTo(
                        GrantedDevices.of(task.getAllocation().getClaim(), spec), task, spec)
                .sharedWithPeers(task);
        return imex.applyTo(granted, task)
                .confinedBy(task.getGroup().getImage().isEmpty() ? onHost : Confinement.CONTAINER);
    }

    public CgroupLimits bounds(DesiredTask task) {
        Claim claim = task.getAllocation().getClaim();
        NavigableSet<Integer> cores = new TreeSet<>();
        long cpuMilli = 0;
        for (CoreShare core : claim.getCoresList()) {
            cores.add(core.getCoreId());
            cpuMilli += core.getMilli();
        }
        boolean wholeCores = cpuMilli == (long) cores.size() * WHOLE_CORE_MILLI;
        boolean burst = !wholeCores && task.getGroup().getResources().getCpuBurst();
        return new CgroupLimits(
                cores,
                new MemoryNodes(node.get(), gpuMemory, isolatesGpuMemory).of(task, cores),
                wholeCores || burst ? 0 : cpuMilli,
                claim.getMemoryBytes() == 0 ? 0 : claim.getMemoryBytes() + pooledMemoryBytes(task),
                processesMax,
                denied(task),
                burst ? cpuMilli : 0);
    }

    /** To tasks with an image their runtime denies all but a few, and cannot do so in a group that denies some. */
    private List<DeviceNode> denied(DesiredTask task) {
        return task.getGroup().getImage().isEmpty()
                ? Stream.concat(
                                imex.deniedTo(task, node.get()).stream(),
                                devices(task).deniedFiles().stream()
                                        .flatMap(file -> DeviceNode.of(Path.of(file)).stream()))
                        .distinct()
                        .toList()
                : List.of();
    }

    private static long pooledMemoryBytes(DesiredTask task) {
        return task.getAllocation().getPooledList().stream()
                .filter(amount -> amount.getType() == FabricPoolType.FABRIC_POOL_TYPE_MEMORY)
                .mapToLong(PooledAmount::getBytes)
                .sum();
    }

    /** Returns the node's topology domains, outermost first. */
    List<Domain> domains() {
        return node.get().getDomainsList();
    }

    /** The NUMA nodes without CPUs whose memory the task has asked for. */
    List<Integer> expansionNodes(DesiredTask task) {
        return ExpansionMemory.idsFor(task.getAllocation().getClaim(), node.get());
    }
}
