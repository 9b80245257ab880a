package io.surestate.client;

import io.surestate.api.DeviceCondition;
import io.surestate.api.FreeAmounts;
import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** What is free on one node, as the ledger counts it. Never below 0, and 0 of what the node does not have. Immutable. */
public final class FreeResources implements FreeAmounts {
    private final Node node;
    private final Map<ResourceKey, Long> free;

    private FreeResources(Node node, Map<ResourceKey, Long> free) {
        this.node = node;
        this.free = free;
    }

    /** From a node and all live allocations on it, of every tenant. */
    public static FreeResources of(Node node, Collection<Allocation> allocations) {
        Map<ResourceKey, Long> free = usable(node);
        Map<ResourceKey, Long> releasing = new HashMap<>();
        Map<ResourceKey, Long> nominated = new HashMap<>();
        for (Allocation allocation : allocations) {
            subtract(
                    switch (allocation.getState()) {
                        case ALLOCATION_STATE_RELEASING -> releasing;
                        case ALLOCATION_STATE_NOMINATED -> nominated;
                        default -> free;
                    },
                    allocation.getClaim());
        }
        // Nominations claim what is being released first, so only the larger of the two deductions counts.
        free.replaceAll(
                (key, left) -> left + Math.min(releasing.getOrDefault(key, 0L), nominated.getOrDefault(key, 0L)));
        return new FreeResources(node, free);
    }

    /** Without the devices that are quarantined, withheld by a condition of the node, or allocated as partitions. */
    private static Map<ResourceKey, Long> usable(Node node) {
        Map<ResourceKey, Long> all = new HashMap<>();
        ResourceKey.each(node.getSpec(), (key, amount) -> all.merge(key, amount, Long::sum));
        node.getStatus().getQuarantinedList().forEach(device -> all.remove(ResourceKey.device(device.getOrdinal())));
        for (DeviceCondition condition : DeviceCondition.of(node.getStatus())) {
            node.getSpec().getDevicesList().stream()
                    .filter(device -> condition.blocks(device.getKind(), false))
                    .forEach(device -> all.remove(ResourceKey.device(device.getOrdinal())));
        }
        node.getSpec().getDevicesList().stream()
                .filter(device -> device.getParentPlusOne() > 0)
                .forEach(partition -> all.remove(ResourceKey.device(partition.getParentPlusOne() - 1)));
        return all;
    }

    private static void subtract(Map<ResourceKey, Long> from, Claim claim) {
        ResourceKey.each(claim, (key, amount) -> from.merge(key, -amount, Long::sum));
    }

    public Node node() {
        return node;
    }

    /** Whether the node accepts placements: READY, neither cordoned nor draining, and its disk is not full. */
    public boolean schedulable() {
        return isSchedulable(node);
    }

    /** Whether a node is {@link #schedulable}. */
    public static boolean isSchedulable(Node node) {
        NodeStatus status = node.getStatus();
        return status.getState() == NodeState.NODE_STATE_READY
                && !status.hasCordon()
                && status.getConditionsList().stream()
                        .noneMatch(condition -> condition.getName().equals(Names.DISK_CONDITION)
                                || condition.getName().equals(Names.CGROUPS_CONDITION));
    }

    /** What is left after one more placement. */
    public FreeResources minus(Claim claim) {
        Map<ResourceKey, Long> left = new HashMap<>(free);
        subtract(left, claim);
        return new FreeResources(node, left);
    }

    @Override
    public int coreMilli(int id) {
        return (int) amount(ResourceKey.core(id));
    }

    @Override
    public int deviceMilli(int ordinal) {
        return (int) amount(ResourceKey.device(ordinal));
    }

    @Override
    public long memoryBytes() {
        return amount(ResourceKey.MEMORY);
    }

    @Override
    public long nic(String name) {
        return amount(ResourceKey.nic(name));
    }

    /** In bit/s, between two devices in either order. */
    public long link(int ordinal, int otherOrdinal) {
        return amount(ResourceKey.link(ordinal, otherOrdinal));
    }

    @Override
    public long storage(String name) {
        return amount(ResourceKey.storage(name));
    }

    @Override
    public long consumable(String name) {
        return amount(ResourceKey.consumable(name));
    }

    private long amount(ResourceKey key) {
        return Math.max(0, free.getOrDefault(key, 0L));
    }
}
