package io.surestate.agent.step.owner;

import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.StepDemand;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Counts the CPUs and lists the devices that steps hold on each node of a job. Not thread-safe. */
final class UsedSlots {
    private final Map<Integer, Integer> cpusByNode = new HashMap<>();
    private final Map<Integer, BitSet> devicesByNode = new HashMap<>();

    /** Implements {@link StepDemand.FreeSlots#find}. */
    Optional<List<Integer>> find(int node, StepDemand.Nodes capacity, int cpus, int devices) {
        if (cpusByNode.getOrDefault(node, 0) + (long) cpus > capacity.cpus()) {
            return Optional.empty();
        }
        BitSet used = devicesByNode.getOrDefault(node, new BitSet());
        return Optional.of(IntStream.range(0, capacity.devices())
                        .filter(device -> !used.get(device))
                        .limit(devices)
                        .boxed()
                        .toList())
                .filter(found -> found.size() == devices);
    }

    void take(NodeSlots slots) {
        cpusByNode.merge(slots.node(), slots.cpus(), Integer::sum);
        slots.devices()
                .forEach(device -> devicesByNode
                        .computeIfAbsent(slots.node(), first -> new BitSet())
                        .set(device));
    }

    void release(NodeSlots slots) {
        cpusByNode.merge(slots.node(), -slots.cpus(), Integer::sum);
        cpusByNode.remove(slots.node(), 0);
        devicesByNode.computeIfPresent(slots.node(), (node, used) -> {
            slots.devices().forEach(used::clear);
            return used.isEmpty() ? null : used;
        });
    }
}
