package io.surestate.scheduler.autoscale;

import io.surestate.api.DeviceCondition;
import io.surestate.api.JobClasses;
import io.surestate.api.LabelSelector;
import io.surestate.api.PowerDraw;
import io.surestate.api.Words;
import io.surestate.api.node.AttachConditions;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.pool.NodeSize;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Optional;

/** Describes what is wrong with a node, in a phrase that follows the node's name. Pure. */
final class NodeChecks {
    private NodeChecks() {}

    /** Explains why the node takes no task at all. */
    static Optional<String> unhealthy(NodeEntry node) {
        Cordon cordon = node.node().getStatus().getCordon();
        if (cordon.getAutomatic()) {
            return Optional.of("is unhealthy: " + cordon.getReason());
        }
        if (node.lacksCgroups()) {
            return Optional.of("cannot enforce limits");
        }
        return node.diskFull() ? Optional.of("has a full disk") : Optional.empty();
    }

    /** Describes the device condition that keeps the job's tasks off the node. */
    static Optional<String> notReady(NodeEntry node, JobSpec job) {
        return job.getGroupsList().stream()
                .flatMap(group -> DeviceCondition.blocking(node.node().getStatus(), group).stream())
                .findFirst()
                .map(condition -> "has the condition " + condition.getName() + ": " + condition.getReason());
    }

    /** Describes what the node lacks for one task of the group. It can miss a shortage, since it runs no placement. */
    static Optional<String> lacking(NodeEntry node, TaskGroup group) {
        NodeSpec spec = node.node().getSpec();
        NodeSize size = NodeSize.of(spec);
        Resources needs = group.getResources();
        for (DeviceRequest request : needs.getDevicesList()) {
            long devices = spec.getDevicesList().stream()
                    .filter(device -> device.getKind() == request.getKind() && !node.quarantined(device.getOrdinal()))
                    .count();
            int count = Math.max(1, request.getCount());
            if (devices < count) {
                return less(Words.counted(devices, Words.kind(request.getKind())) + " in service", count);
            }
            if (size.deviceMemoryBytes() < request.getMemoryBytes()) {
                return less(bytes(size.deviceMemoryBytes(), "device memory"), Words.bytes(request.getMemoryBytes()));
            }
        }
        if (size.cores() * 1_000L < needs.getCpuMillicores()) {
            return less(Words.counted(size.cores(), "core"), Math.ceilDiv(needs.getCpuMillicores(), 1_000));
        }
        if (size.memoryBytes() < needs.getMemoryBytes()) {
            return less(bytes(size.memoryBytes(), "memory"), Words.bytes(needs.getMemoryBytes()));
        }
        if (AttachConditions.concern(needs) && !spec.getAttachesPools()) {
            return Optional.of("has no attach hook");
        }
        if (!JobClasses.admits(group, spec)) {
            return Optional.of("is not in class " + group.getJobClass());
        }
        LabelSelector selector = LabelSelector.of(group.getNodeSelectorList());
        return unattested(node, group.getTrusted())
                .or(() -> selector.matches(node.node().getName(), spec)
                        ? Optional.empty()
                        : Optional.of("does not match " + selector));
    }

    static Optional<String> unattested(NodeEntry node, boolean trusted) {
        return trusted && !node.attested() ? Optional.of("is not attested") : Optional.empty();
    }

    /**
     * Returns whether the group's request or selector accepts the GPU model {@code model} and rules out {@code other}.
     */
    static boolean needsModel(TaskGroup group, String model, String other) {
        return group.getResources().getDevicesList().stream()
                        .anyMatch(request -> names(request, model) && !names(request, other))
                || group.getNodeSelectorList().stream()
                        .map(term -> LabelSelector.of(List.of(term)))
                        .anyMatch(term -> term.matches("", withModel(model)) && !term.matches("", withModel(other)));
    }

    private static boolean names(DeviceRequest request, String model) {
        return request.getModel().equals(model) || request.getModelsList().contains(model);
    }

    private static NodeSpec withModel(String model) {
        return NodeSpec.newBuilder()
                .addDevices(Device.newBuilder().setModel(model))
                .build();
    }

    private static Optional<String> less(String has, Object needed) {
        return Optional.of("has " + has + " (needed: " + needed + ")");
    }

    /** Describes the first resource of which the node has less than expected. */
    static Optional<String> shortOf(NodeEntry node, NodeEntry expected) {
        NodeSize has = NodeSize.of(node.node().getSpec());
        NodeSize should = NodeSize.of(expected.node().getSpec());
        int devices = Math.max(0, has.devices() - node.node().getStatus().getQuarantinedCount());
        if (devices < should.devices()) {
            return Optional.of(
                    "has " + Words.counted(devices, "device") + " in service instead of " + should.devices());
        }
        if (has.cores() < should.cores()) {
            return Optional.of("has " + Words.counted(has.cores(), "core") + " instead of " + should.cores());
        }
        if (has.memoryBytes() < should.memoryBytes()) {
            return Optional.of(
                    "has " + bytes(has.memoryBytes(), "memory") + " instead of " + Words.bytes(should.memoryBytes()));
        }
        if (!PowerDraw.isRated(node.node().getSpec())
                && PowerDraw.isRated(expected.node().getSpec())) {
            return Optional.of("has no power rating");
        }
        return node.node().getSpec().equals(expected.node().getSpec())
                ? Optional.empty()
                : Optional.of("lacks domains, labels, hooks, device memory or power ratings of its template");
    }

    private static String bytes(long bytes, String what) {
        return Words.bytes(bytes) + " of " + what;
    }
}
