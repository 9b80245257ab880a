package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.VendorVariants;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.VendorVariant;
import io.surestate.server.api.Problems;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Checks a group's {@code vendors}. Pure. */
final class VendorAdmission {

    private VendorAdmission() {}

    /**
     * Returns the group with the first vendor's image and command where it has none, so that whatever asks for those finds them.
     *
     * @param check refuses a group whose program, image or variables are wrong, given the name of its field
     */
    static TaskGroup admit(TaskGroup request, BiConsumer<String, TaskGroup> check) {
        if (request.getVendorsCount() == 0) {
            return request;
        }
        String at = "groups." + request.getName() + ".vendors";
        Problems.range(at + " entries", request.getVendorsCount(), 1, JobLimits.VENDORS_MAX);
        List<DeviceRequest> gpus = request.getResources().getDevicesList().stream()
                .filter(line -> line.getKind() == DeviceKind.DEVICE_KIND_GPU)
                .toList();
        if (gpus.size() != 1 || !gpus.getFirst().getVendor().isEmpty()) {
            throw Problems.invalid(
                    at + ": given (expected: in a group with one request for GPUs, which names no vendor)");
        }
        TaskGroup first = VendorVariants.asGroup(request, request.getVendors(0));
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (VendorVariant variant : request.getVendorsList()) {
            Problems.length(at + ".name", variant.getName(), ApiLimits.NAME_CHARS_MAX);
            if (variant.getName().isBlank() || !names.add(variant.getName())) {
                throw Problems.invalid(
                        Names.message(at + ".name", variant.getName(), "a vendor such as NVIDIA or AMD, given once"));
            }
            TaskGroup chosen = VendorVariants.asGroup(request, variant);
            check.accept(at + "." + Names.shown(variant.getName()), chosen);
            if (chosen.getImage().isEmpty() != first.getImage().isEmpty()
                    || chosen.getCommandList().isEmpty()
                            != first.getCommandList().isEmpty()) {
                throw Problems.invalid(
                        at
                                + ": only some have an image, or a command (expected: all, or one in the group for the others)");
            }
        }
        TaskGroup.Builder filled = request.toBuilder();
        return filled.setImage(request.getImage().isEmpty() ? first.getImage() : request.getImage())
                .addAllCommand(request.getCommandCount() == 0 ? first.getCommandList() : List.of())
                .build();
    }
}
