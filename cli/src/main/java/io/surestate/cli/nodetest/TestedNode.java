package io.surestate.cli.nodetest;

import io.surestate.api.DeviceCondition;
import io.surestate.api.node.ClosureText;
import io.surestate.api.node.CordonedNodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Nic;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.Quarantine;
import io.surestate.client.FreeResources;
import io.surestate.manifest.dialect.EnumNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node, and the part of it that its probe asks for. Pure.
 *
 * @param free the whole devices and partitions that are not withheld, and that no allocation holds which the user can see
 * @param requested how many of them the probe asks for, which is fewer if other tenants hold some
 * @param memoryBytes 0 = too little is free, and the probe waits for the default
 * @param image whether the probe has one
 */
record TestedNode(Node node, List<Device> free, int requested, long memoryBytes, boolean image) {
    private static final int WHOLE_MILLI = 1_000;
    private static final long MEMORY_STEP = 256L << 20;

    /** Enough for CUDA to start on all GPUs of a node. */
    private static final long MEMORY_MAX = 2L << 30;

    static TestedNode of(Node node, NodeUsage usage, List<Allocation> allocations, boolean image) {
        FreeResources left = FreeResources.of(node, allocations);
        List<Device> free = node.getSpec().getDevicesList().stream()
                .filter(device -> left.deviceMilli(device.getOrdinal()) == WHOLE_MILLI)
                .filter(device -> withheld(node, device, image).isEmpty())
                .toList();
        long memory = Math.min(MEMORY_MAX, Math.max(0, usage.getMemoryBytesFree()) / MEMORY_STEP * MEMORY_STEP);
        return new TestedNode(node, free, Math.min(free.size(), usage.getDevicesFree()), memory, image);
    }

    String name() {
        return node.getName();
    }

    boolean isCordoned() {
        return node.getStatus().hasCordon();
    }

    /** Returns a key that is equal for nodes which should reach the same bandwidth with each other. */
    Object peerKey() {
        return List.of(
                node.getSpec().getDomainsList(),
                DeviceInventory.whole(node).stream()
                        .map(Device::getModel)
                        .sorted()
                        .toList(),
                node.getSpec().getNicsList().stream()
                        .mapToLong(Nic::getBitsPerSecond)
                        .max());
    }

    /** The devices that tasks can ask for: one with partitions is allocated by those alone. */
    List<Device> offered() {
        List<Device> all = node.getSpec().getDevicesList();
        Set<Integer> parents =
                all.stream().map(device -> device.getParentPlusOne() - 1).collect(Collectors.toSet());
        return all.stream()
                .filter(device -> !parents.contains(device.getOrdinal()))
                .toList();
    }

    /** Why the scheduler gives this device to no such task; empty = it does, if it is free. */
    List<String> withheld(Device device) {
        return withheld(node, device, image);
    }

    /** Returns each condition and quarantine that keeps tasks from a device, even from one that the node has stopped listing. */
    List<String> faults() {
        return Stream.concat(
                        offered().stream().flatMap(device -> withheld(device).stream()),
                        node.getStatus().getQuarantinedList().stream().map(TestedNode::describe))
                .distinct()
                .toList();
    }

    /** The quarantine of a GPU holds for its partitions too. */
    private static List<String> withheld(Node node, Device device, boolean image) {
        return Stream.concat(
                        conditions(node, device, image).stream().map(TestedNode::describe),
                        node.getStatus().getQuarantinedList().stream()
                                .filter(quarantine -> quarantine.getOrdinal() == device.getOrdinal()
                                        || quarantine.getOrdinal() == device.getParentPlusOne() - 1)
                                .map(TestedNode::describe))
                .toList();
    }

    static String describe(NodeCondition condition) {
        return "The node has the condition " + condition.getName() + ": " + condition.getReason() + ".";
    }

    private static String describe(Quarantine quarantine) {
        return "Device " + quarantine.getOrdinal() + " is quarantined: " + quarantine.getReason()
                + (quarantine.getLeftoverMemory() ? "." : ". Reset or replace it.");
    }

    /** Why no test can start there; empty = one can, or the node's pool starts it for one. */
    Optional<String> unavailable(Privileges privileges) {
        NodeStatus status = node.getStatus();
        Optional<String> closed = CordonedNodes.obstacle(status)
                .map(why -> "The node is " + why + ", so it takes no test.")
                .or(() -> privileges
                        .missingForCordon(name())
                        .map(missing -> "The node is cordoned, and a test there needs " + missing
                                + ". Other jobs wait until " + ClosureText.ends(node) + "."));
        if (isCordoned() && closed.isPresent()) {
            return closed;
        }
        boolean startable = status.getState() == NodeState.NODE_STATE_PLANNED && status.hasPoolMember();
        return status.getState() == NodeState.NODE_STATE_READY || startable
                ? Optional.empty()
                : Optional.of(
                        "The node is " + EnumNames.shortName(status.getState().getValueDescriptor())
                                + ". Start its agent, or read that agent's log.");
    }

    /** The names of the driver libraries that programs for the free devices load. AMD's are part of each program. */
    List<String> libraries() {
        return free.stream()
                .limit(requested)
                .filter(device -> device.getKind() != DeviceKind.DEVICE_KIND_DPU)
                .flatMap(device -> switch (device.getVendor()) {
                    case "NVIDIA" -> Stream.of("libcuda.so.1");
                    case "Huawei" -> Stream.of("libascend_hal.so");
                    default -> Stream.<String>empty();
                })
                .distinct()
                .toList();
    }

    private static List<NodeCondition> conditions(Node node, Device device, boolean image) {
        return node.getStatus().getConditionsList().stream()
                .filter(condition -> DeviceCondition.named(condition.getName())
                        .filter(known -> known.blocks(device.getKind(), image))
                        .isPresent())
                .toList();
    }
}
