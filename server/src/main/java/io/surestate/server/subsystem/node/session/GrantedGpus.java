package io.surestate.server.subsystem.node.session;

import io.surestate.api.Names;
import io.surestate.api.VendorVariants;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.VendorVariant;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Fits a task's group to the GPUs that it has got, whose vendor and number its request may have left open. Pure. */
final class GrantedGpus {

    /** To torchrun, this value means one process for each GPU. */
    private static final EnvVar PER_GPU =
            EnvVar.newBuilder().setName("PET_NPROC_PER_NODE").setValue("gpu").build();

    private GrantedGpus() {}

    /** Returns the GPUs of an allocation on this node. */
    static List<Device> of(NodeEntry node, Allocation allocation) {
        Set<Integer> held = allocation.getClaim().getDevicesList().stream()
                .map(DeviceShare::getOrdinal)
                .collect(Collectors.toSet());
        return node.node().getSpec().getDevicesList().stream()
                .filter(device -> device.getKind() == DeviceKind.DEVICE_KIND_GPU && held.contains(device.getOrdinal()))
                .toList();
    }

    static boolean asksForUnits(TaskGroup group) {
        return group.getResources().getDevicesList().stream()
                .anyMatch(request -> request.getKind() == DeviceKind.DEVICE_KIND_GPU && request.getUnits() > 0);
    }

    static DesiredTask fit(ClusterState state, DesiredTask task) {
        TaskGroup group = task.getGroup();
        if (group.getVendorsCount() == 0 && !asksForUnits(group)) {
            return task;
        }
        List<Device> gpus = of(state.node(task.getAllocation().getNode()).orElseThrow(), task.getAllocation());
        List<String> vendors = gpus.stream().map(Device::getVendor).distinct().toList();
        Optional<VendorVariant> variant =
                vendors.size() == 1 ? VendorVariants.find(group, vendors.getFirst()) : Optional.empty();
        DesiredTask.Builder fitted = task.toBuilder();
        if (variant.isPresent()) {
            fitted.setGroup(VendorVariants.asGroup(group, variant.get()));
        } else if (group.getVendorsCount() > 0) {
            // Only an external scheduler places a task so.
            fitted.setStartErrorCode(EndCode.END_CODE_DENIED)
                    .setStartError(Names.message(
                            "vendor of its GPUs", String.join(", ", vendors), "one of the group's vendors"));
        }
        int at = fitted.getGroup().getEnvList().indexOf(PER_GPU);
        if (at >= 0) {
            fitted.getGroupBuilder().getEnvBuilder(at).setValue(Integer.toString(gpus.size()));
        }
        return fitted.build();
    }
}
