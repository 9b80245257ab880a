package io.surestate.scheduler.capacity;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts the nodes that have each model of GPUs, by its vendor. A GPU whose vendor is unknown does not count. Not thread-safe. */
public final class GpuVendors {
    private final Map<String, Map<String, Integer>> modelsByVendor = new TreeMap<>();

    /** Adds a node, or with the sign -1 removes it. */
    void count(NodeRow row, int sign) {
        for (DeviceClass device : row.deviceClasses()) {
            if (counts(device)) {
                modelsByVendor
                        .computeIfAbsent(device.vendor(), _ -> new TreeMap<>())
                        .merge(device.model(), sign, (nodes, more) -> nodes + more == 0 ? null : nodes + more);
                modelsByVendor.remove(device.vendor(), Collections.emptyMap());
            }
        }
    }

    public static boolean counts(DeviceClass device) {
        return device.kind() == DeviceKind.DEVICE_KIND_GPU && !device.vendor().isEmpty();
    }

    /** Returns the vendors in the order of their names. */
    public Set<String> names() {
        return Collections.unmodifiableSet(modelsByVendor.keySet());
    }

    /** Returns whether a request accepts the vendor, and one of its models. */
    public boolean offers(String vendor, DeviceRequest request) {
        Set<String> models =
                modelsByVendor.getOrDefault(vendor, Collections.emptyMap()).keySet();
        return (request.getVendor().isEmpty() || request.getVendor().equals(vendor))
                && (request.getModel().isEmpty() || models.contains(request.getModel()))
                && (request.getModelsCount() == 0 || !Collections.disjoint(models, request.getModelsList()));
    }
}
