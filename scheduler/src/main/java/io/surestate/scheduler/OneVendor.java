package io.surestate.scheduler;

import io.surestate.api.GroupSize;
import io.surestate.api.VendorVariants;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.VendorVariant;
import io.surestate.scheduler.capacity.GpuVendors;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Keeps the GPUs of a gang to one vendor, since the collective libraries of two vendors do not form one group. Pure. */
final class OneVendor {
    private OneVendor() {}

    /**
     * Returns the request as it would be on each vendor that has all models which it names, and that its groups accept. There is none if
     * the request needs no such narrowing: without {@code vendors}, that is on a cluster of one vendor, for a single GPU, and if it allows or
     * demands several vendors.
     */
    static Map<String, JobSpec> alternatives(JobSpec spec, GpuVendors installed) {
        if (installed.names().size() < 2 && !listsVendors(spec)) {
            return Collections.emptyMap();
        }
        List<TaskGroup> bound = spec.getGroupsList().stream()
                .filter(group -> binds(spec, group, installed))
                .toList();
        Optional<TaskGroup> listing =
                bound.stream().filter(group -> group.getVendorsCount() > 0).findFirst();
        long gpus = bound.stream()
                .mapToLong(group -> (group.getCount() + GroupSize.spares(group))
                        * gpus(group).stream()
                                .mapToLong(DeviceRequest::getCount)
                                .sum())
                .sum();
        Map<String, JobSpec> byVendor = new LinkedHashMap<>();
        for (String vendor : installed.names()) {
            if ((gpus > 1 || listing.isPresent())
                    && bound.stream()
                            .allMatch(group -> VendorVariants.accepts(group, vendor)
                                    && gpus(group).stream().allMatch(request -> installed.offers(vendor, request)))) {
                byVendor.put(vendor, on(spec, vendor, installed));
            }
        }
        if (byVendor.isEmpty() && listing.isPresent()) {
            // No device has such a vendor, so this request fits nowhere.
            String none = listing.get().getVendorsList().stream()
                    .map(VendorVariant::getName)
                    .collect(Collectors.joining(" or ", "", " as listed"));
            byVendor.put(none, on(spec, none, installed));
        }
        return Collections.unmodifiableMap(byVendor);
    }

    static boolean listsVendors(JobSpec spec) {
        return spec.getGroupsList().stream().anyMatch(group -> group.getVendorsCount() > 0);
    }

    /** Returns whether the GPUs of the group of this name must be of the gang's vendor. */
    static boolean binds(JobSpec spec, String group, GpuVendors installed) {
        return spec.getGroupsList().stream()
                .anyMatch(one -> one.getName().equals(group) && binds(spec, one, installed));
    }

    /** A search knows no list of vendors, so a group that may mix them does that only if it accepts all that are installed. */
    private static boolean binds(JobSpec spec, TaskGroup group, GpuVendors installed) {
        return !(spec.getTopology().getMixedVendors() || group.getTopology().getMixedVendors())
                || !installed.names().stream().allMatch(vendor -> VendorVariants.accepts(group, vendor));
    }

    private static List<DeviceRequest> gpus(TaskGroup group) {
        return group.getResources().getDevicesList().stream()
                .filter(request -> request.getKind() == DeviceKind.DEVICE_KIND_GPU)
                .toList();
    }

    private static JobSpec on(JobSpec spec, String vendor, GpuVendors installed) {
        JobSpec.Builder narrowed = spec.toBuilder();
        narrowed.getGroupsBuilderList().stream()
                .filter(group -> binds(spec, group.build(), installed))
                .flatMap(group -> group.getResourcesBuilder().getDevicesBuilderList().stream())
                .filter(request -> request.getKind() == DeviceKind.DEVICE_KIND_GPU)
                .forEach(request -> request.setVendor(vendor));
        return narrowed.build();
    }
}
