package io.surestate.scheduler;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.capacity.GpuVendors;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Keeps the GPUs of a gang to one vendor, since the collective libraries of two vendors do not form one group. Pure. */
final class OneVendor {
    private OneVendor() {}

    /**
     * Returns the request as it would be on each vendor that has all models which it names. There is none if the request needs no such
     * narrowing: on a cluster of one vendor, for a single GPU, and if it allows or demands several vendors.
     */
    static Map<String, JobSpec> alternatives(JobSpec spec, GpuVendors installed) {
        if (installed.names().size() < 2) {
            return Collections.emptyMap();
        }
        List<TaskGroup> bound = spec.getGroupsList().stream()
                .filter(group -> binds(spec, group))
                .toList();
        long gpus = bound.stream()
                .mapToLong(group -> (group.getCount() + GroupSize.spares(group))
                        * gpus(group).stream()
                                .mapToLong(DeviceRequest::getCount)
                                .sum())
                .sum();
        Map<String, JobSpec> byVendor = new LinkedHashMap<>();
        for (String vendor : installed.names()) {
            if (gpus > 1
                    && bound.stream()
                            .flatMap(group -> gpus(group).stream())
                            .allMatch(request -> installed.offers(vendor, request))) {
                byVendor.put(vendor, on(spec, vendor));
            }
        }
        return Collections.unmodifiableMap(byVendor);
    }

    /** Returns whether the GPUs of the group of this name must be of the gang's vendor. */
    static boolean binds(JobSpec spec, String group) {
        return spec.getGroupsList().stream().anyMatch(one -> one.getName().equals(group) && binds(spec, one));
    }

    private static boolean binds(JobSpec spec, TaskGroup group) {
        return !spec.getTopology().getMixedVendors() && !group.getTopology().getMixedVendors();
    }

    private static List<DeviceRequest> gpus(TaskGroup group) {
        return group.getResources().getDevicesList().stream()
                .filter(request -> request.getKind() == DeviceKind.DEVICE_KIND_GPU)
                .toList();
    }

    private static JobSpec on(JobSpec spec, String vendor) {
        JobSpec.Builder narrowed = spec.toBuilder();
        narrowed.getGroupsBuilderList().stream()
                .filter(group -> binds(spec, group.build()))
                .flatMap(group -> group.getResourcesBuilder().getDevicesBuilderList().stream())
                .filter(request -> request.getKind() == DeviceKind.DEVICE_KIND_GPU)
                .forEach(request -> request.setVendor(vendor));
        return narrowed.build();
    }
}
