package io.surestate.statemachine.state;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Node;
import io.surestate.statemachine.state.value.HeapSize;
import io.surestate.statemachine.state.value.Invariants;
import java.util.List;
import java.util.Optional;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * All nodes with their allocations. Immutable.
 *
 * @param cordoned names of the nodes that are cordoned
 * @param probation names of the nodes that have devices on probation
 * @param quarantines names of the nodes that have quarantined devices
 * @param conditions names of the nodes that have conditions
 * @param ofCluster totals and usage of cluster-wide resources
 * @param bytes estimated heap of the nodes, without their allocations
 */
record NodeTable(
        TreePMap<String, NodeEntry> byName,
        TreePMap<String, String> nameById,
        TreePSet<String> cordoned,
        TreePSet<String> probation,
        TreePSet<String> quarantines,
        TreePSet<String> conditions,
        AllocationIndex byOwner,
        ConsumableTable ofCluster,
        int allocations,
        long bytes,
        Inventory inventory) {
    static final NodeTable EMPTY = new NodeTable(
            TreePMap.empty(),
            TreePMap.empty(),
            TreePSet.empty(),
            TreePSet.empty(),
            TreePSet.empty(),
            TreePSet.empty(),
            AllocationIndex.EMPTY,
            ConsumableTable.NONE,
            0,
            0,
            new Inventory());

    Optional<NodeEntry> node(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    Optional<NodeEntry> withId(String id) {
        return Optional.ofNullable(nameById.get(id)).flatMap(this::node);
    }

    /** @param consumables the cluster-wide totals */
    NodeTable counting(List<Countable> consumables) {
        ConsumableTable changed = ofCluster.counting(consumables);
        return new NodeTable(
                byName,
                nameById,
                cordoned,
                probation,
                quarantines,
                conditions,
                byOwner,
                changed,
                allocations,
                bytes,
                inventory);
    }

    NodeTable with(Node node) {
        Optional<NodeEntry> before = node(node.getName());
        NodeEntry entry = before.map(e -> e.with(node)).orElseGet(() -> NodeEntry.of(node));
        String oldId = before.map(e -> e.node().getId()).orElse(node.getId());
        boolean renamed = !oldId.equals(node.getId()) && node.getName().equals(nameById.get(oldId));
        return new NodeTable(
                byName.plus(node.getName(), entry),
                named(renamed ? nameById.minus(oldId) : nameById, node),
                with(cordoned, node.getName(), entry.cordoned()),
                with(probation, node.getName(), entry.probationEndsMillis() != Long.MAX_VALUE),
                with(quarantines, node.getName(), node.getStatus().getQuarantinedCount() > 0),
                with(conditions, node.getName(), node.getStatus().getConditionsCount() > 0),
                byOwner,
                ofCluster,
                allocations,
                bytes
                        + HeapSize.ofEntity(node)
                        - before.map(known -> HeapSize.ofEntity(known.node())).orElse(0L),
                before.map(known -> inventory.after(known.node(), node)).orElseGet(Inventory::new));
    }

    private static TreePSet<String> with(TreePSet<String> names, String name, boolean isOne) {
        return isOne ? names.plus(name) : names.minus(name);
    }

    /** A planned node has no id. */
    private static TreePMap<String, String> named(TreePMap<String, String> names, Node node) {
        return node.getId().isEmpty() ? names : names.plus(node.getId(), node.getName());
    }

    /** Removes a node without allocations. */
    NodeTable without(String name) {
        NodeEntry entry = node(name).orElseThrow();
        Invariants.check(entry.allocations().isEmpty(), "nothing is held on a node that goes: %s", name);
        String id = entry.node().getId();
        boolean known = name.equals(nameById.get(id));
        return new NodeTable(
                byName.minus(name),
                known ? nameById.minus(id) : nameById,
                cordoned.minus(name),
                probation.minus(name),
                quarantines.minus(name),
                conditions.minus(name),
                byOwner,
                ofCluster,
                allocations,
                bytes - HeapSize.ofEntity(entry.node()),
                new Inventory());
    }

    NodeTable with(Allocation allocation) {
        NodeEntry entry = node(allocation.getNode()).orElseThrow();
        Optional<Allocation> before = entry.allocation(allocation.getId());
        return new NodeTable(
                byName.plus(allocation.getNode(), entry.with(allocation)),
                nameById,
                cordoned,
                probation,
                quarantines,
                conditions,
                before.map(known -> byOwner.with(known, allocation)).orElseGet(() -> byOwner.with(allocation)),
                before.map(ofCluster::minus).orElse(ofCluster).plus(allocation),
                allocations + (before.isPresent() ? 0 : 1),
                bytes,
                inventory);
    }

    /** Adds all stored allocations of one node. */
    NodeTable withLoaded(String name, List<Allocation> stored) {
        AllocationIndex index = byOwner;
        ConsumableTable consumables = ofCluster;
        for (Allocation allocation : stored) {
            index = index.with(allocation);
            consumables = consumables.plus(allocation);
        }
        return new NodeTable(
                byName.plus(name, node(name).orElseThrow().withLoaded(stored)),
                nameById,
                cordoned,
                probation,
                quarantines,
                conditions,
                index,
                consumables,
                allocations + stored.size(),
                bytes,
                inventory);
    }

    NodeTable without(Allocation allocation) {
        NodeEntry entry = node(allocation.getNode()).orElseThrow();
        Allocation live = entry.allocation(allocation.getId()).orElseThrow();
        return new NodeTable(
                byName.plus(allocation.getNode(), entry.without(live)),
                nameById,
                cordoned,
                probation,
                quarantines,
                conditions,
                byOwner.without(live),
                ofCluster.minus(live),
                allocations - 1,
                bytes,
                inventory);
    }
}
