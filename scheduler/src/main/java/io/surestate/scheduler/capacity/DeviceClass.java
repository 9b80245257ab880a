package io.surestate.scheduler.capacity;

import io.surestate.api.v1.DeviceKind;
import java.util.List;

/**
 * The attributes of a device that a request can select by. Immutable.
 *
 * @param partition profile of a partition; empty = a whole device
 * @param memoryBytes of the device; 0 = unknown
 */
public record DeviceClass(
        DeviceKind kind, String model, String vendor, String partition, long memoryBytes, List<String> capabilities) {
    public DeviceClass {
        capabilities = capabilities.stream().distinct().sorted().toList();
    }

    /** Creates the class of a whole device of which nothing else is known. */
    public DeviceClass(DeviceKind kind, String model) {
        this(kind, model, "", "", 0, List.of());
    }
}
