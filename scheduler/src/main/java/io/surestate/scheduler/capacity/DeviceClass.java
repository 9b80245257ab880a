package io.surestate.scheduler.capacity;

import io.surestate.api.v1.DeviceKind;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * The attributes of a device that a request can select by. Immutable.
 *
 * @param partition profile of a partition; empty = a whole device
 * @param memoryBytes of the device; 0 = unknown
 */
public record DeviceClass(
        DeviceKind kind, String model, String vendor, String partition, long memoryBytes, List<String> capabilities) {
    public DeviceClass {
        capabilities = capabilities.isEmpty() ? List.of() : List.copyOf(new TreeSet<>(capabilities));
    }

    @Override
    public boolean equals(Object other) {
        // Rankings compare the classes of all nodes, and a record's own method is slow until it is compiled.
        return other instanceof DeviceClass that
                && kind == that.kind
                && memoryBytes == that.memoryBytes
                && model.equals(that.model)
                && vendor.equals(that.vendor)
                && partition.equals(that.partition)
                && capabilities.equals(that.capabilities);
    }

    @Override
    public int hashCode() {
        return Objects.hash(kind, model, vendor, partition, memoryBytes, capabilities);
    }

    /** Creates the class of a whole device of which nothing else is known. */
    public DeviceClass(DeviceKind kind, String model) {
        this(kind, model, "", "", 0, List.of());
    }
}
