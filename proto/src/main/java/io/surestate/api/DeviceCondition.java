package io.surestate.api;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeStatusOrBuilder;
import io.surestate.api.v1.TaskGroupOrBuilder;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The node conditions under which a task could not use its accelerators. Such a task is not placed on the node; other
 * tasks are. The ledger checks this, so a change needs a feature level.
 */
public enum DeviceCondition {
    NVIDIA_DRIVER("nvidia-driver", DeviceKind.DEVICE_KIND_GPU, false),
    NVIDIA_UVM("nvidia-uvm", DeviceKind.DEVICE_KIND_GPU, false),
    NVLINK_FABRIC("nvlink-fabric", DeviceKind.DEVICE_KIND_GPU, false),
    IMEX("imex", DeviceKind.DEVICE_KIND_GPU, false),
    CDI("cdi", DeviceKind.DEVICE_KIND_GPU, true),
    ASCEND_DRIVER("ascend-driver", DeviceKind.DEVICE_KIND_NPU, true),
    RDMA("rdma", DeviceKind.DEVICE_KIND_GPU, false);

    private final String conditionName;
    private final DeviceKind kind;
    private final boolean containersOnly;

    DeviceCondition(String conditionName, DeviceKind kind, boolean containersOnly) {
        this.conditionName = conditionName;
        this.kind = kind;
        this.containersOnly = containersOnly;
    }

    /** Its name among the conditions of a node. */
    public String conditionName() {
        return conditionName;
    }

    public static Optional<DeviceCondition> named(String name) {
        return Stream.of(values())
                .filter(condition -> condition.conditionName.equals(name))
                .findFirst();
    }

    /** Whether it keeps a task off its node that has a device of this kind, and an image or none. */
    public boolean blocks(DeviceKind device, boolean image) {
        return device == kind && (image || !containersOnly);
    }

    /** Whether it keeps the group's tasks off its node. */
    public boolean blocks(TaskGroupOrBuilder group) {
        boolean image = !group.getImage().isEmpty();
        if (group.getExclusive() && group.getAllDevices()) {
            return blocks(kind, image);
        }
        for (DeviceRequest request : group.getResources().getDevicesList()) {
            if (blocks(request.getKind(), image)) {
                return true;
            }
        }
        return false;
    }

    /** Those that a node has. */
    public static List<DeviceCondition> of(NodeStatusOrBuilder status) {
        return status.getConditionsCount() == 0
                ? List.of()
                : status.getConditionsList().stream()
                        .flatMap(condition -> named(condition.getName()).stream())
                        .toList();
    }

    /** The first of a node's conditions that keeps the group's tasks off it. */
    public static Optional<NodeCondition> blocking(NodeStatusOrBuilder status, TaskGroupOrBuilder group) {
        return blocking(status, group, any -> true);
    }

    /** The same, of the conditions that count. */
    public static Optional<NodeCondition> blocking(
            NodeStatusOrBuilder status, TaskGroupOrBuilder group, Predicate<DeviceCondition> counts) {
        for (NodeCondition condition : status.getConditionsList()) {
            if (named(condition.getName())
                    .filter(known -> counts.test(known) && known.blocks(group))
                    .isPresent()) {
                return Optional.of(condition);
            }
        }
        return Optional.empty();
    }
}
