package io.surestate.api;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeSpecOrBuilder;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.Resources;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Memory of NUMA nodes without CPUs. It is part of a node's memory, and also a consumable resource of the node, and a request takes of
 * both. The ledger checks plans with this, so changing it needs a feature level. Pure.
 */
public final class ExpansionMemory {
    /** The name of the consumable resource, which counts bytes. */
    public static final String CONSUMABLE = "surestate.io/expansion-memory";

    private ExpansionMemory() {}

    /** The NUMA nodes that have memory and no cores; none if the node's cores are unknown. */
    public static List<NumaNode> numaNodes(NodeSpecOrBuilder spec) {
        return spec.getNumaList().stream().allMatch(numa -> numa.getCoreIdsCount() == 0)
                ? List.of()
                : spec.getNumaList().stream()
                        .filter(numa -> numa.getCoreIdsCount() == 0 && numa.getMemoryBytes() > 0)
                        .toList();
    }

    /** Adds the consumable resource to a node that has such memory. */
    public static void offer(NodeSpec.Builder spec) {
        long bytes =
                numaNodes(spec).stream().mapToLong(NumaNode::getMemoryBytes).sum();
        if (bytes > 0) {
            spec.addCountablesBuilder().setName(CONSUMABLE).setAmount(bytes);
        }
    }

    /** The request in the terms of a claim: its expansion memory as memory and as the consumable resource. */
    public static Resources asClaimed(Resources request) {
        long bytes = request.getExpansionMemoryBytes();
        if (bytes == 0) {
            return request;
        }
        Map<String, Long> amounts = new TreeMap<>(Map.of(CONSUMABLE, bytes));
        request.getCountablesList().forEach(other -> amounts.merge(other.getName(), other.getAmount(), Long::sum));
        Resources.Builder claimed = request.toBuilder()
                .clearExpansionMemoryBytes()
                .setMemoryBytes(request.getMemoryBytes() + bytes)
                .clearCountables();
        amounts.forEach(
                (name, amount) -> claimed.addCountablesBuilder().setName(name).setAmount(amount));
        return claimed.build();
    }

    /** The ids of the NUMA nodes whose memory a claim takes; none if it takes no expansion memory. */
    public static List<Integer> idsFor(Claim claim, NodeSpec spec) {
        return claim.getCountablesList().stream()
                        .anyMatch(held -> held.getName().equals(CONSUMABLE))
                ? numaNodes(spec).stream().map(NumaNode::getId).toList()
                : List.of();
    }
}
