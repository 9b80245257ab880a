package io.surestate.agent.cgroup;

import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The resource limits of a task's cgroup. Immutable.
 *
 * @param cores it runs on; empty = those of the node
 * @param numaNodes its memory lies in; empty = those of the node
 * @param cpuMilli thousandths of a core that it may use up in all; 0 = all of its cores
 * @param memoryBytes 0 = unbounded
 * @param processes and threads at a time; 0 = unbounded
 * @param denied device nodes that it may not open
 * @param cpuWeightMilli its weight when tasks compete for a core, in thousandths of the default; 0 = the default
 */
public record CgroupLimits(
        NavigableSet<Integer> cores,
        NavigableSet<Integer> numaNodes,
        long cpuMilli,
        long memoryBytes,
        long processes,
        List<DeviceNode> denied,
        long cpuWeightMilli) {
    public CgroupLimits {
        cores = Collections.unmodifiableNavigableSet(new TreeSet<>(cores));
        numaNodes = Collections.unmodifiableNavigableSet(new TreeSet<>(numaNodes));
        denied = List.copyOf(denied);
    }

    /** With the default weight. */
    public CgroupLimits(
            NavigableSet<Integer> cores,
            NavigableSet<Integer> numaNodes,
            long cpuMilli,
            long memoryBytes,
            long processes,
            List<DeviceNode> denied) {
        this(cores, numaNodes, cpuMilli, memoryBytes, processes, denied, 0);
    }
}
