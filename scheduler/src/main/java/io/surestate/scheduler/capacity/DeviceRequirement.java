package io.surestate.scheduler.capacity;

import io.surestate.api.Names;
import io.surestate.api.v1.DeviceKind;
import java.util.List;

/**
 * Devices that one task asks for: each of {@code count} distinct devices gives {@code milli}. Immutable.
 *
 * @param kind what kind of device
 * @param models any of these models, sorted; empty = any model of the kind
 * @param count distinct devices, at least 1
 * @param milli thousandths of each device, 1-1000
 * @param vendor exactly; empty = any
 * @param partition profile, exactly; empty = whole devices
 * @param memoryBytes of the device, at least
 * @param capabilities all of these, sorted
 */
public record DeviceRequirement(
        DeviceKind kind,
        List<String> models,
        int count,
        int milli,
        String vendor,
        String partition,
        long memoryBytes,
        List<String> capabilities) {
    /** A whole device has this many thousandths. */
    public static final int WHOLE_MILLI = 1000;

    public DeviceRequirement {
        models = models.stream().distinct().sorted().toList();
        capabilities = capabilities.stream().distinct().sorted().toList();
        if (count < 1) {
            throw new IllegalArgumentException(Names.message("count", Integer.toString(count), "at least 1"));
        }
        if (milli < 1 || milli > WHOLE_MILLI) {
            throw new IllegalArgumentException(Names.message("milli", Integer.toString(milli), "1-1000"));
        }
    }

    /** Creates a requirement for unpartitioned devices of any vendor and memory. */
    public DeviceRequirement(DeviceKind kind, List<String> models, int count, int milli) {
        this(kind, models, count, milli, "", "", 0, List.of());
    }

    /** Returns whether a device of that class meets the requirement. */
    public boolean accepts(DeviceClass device) {
        return device.kind() == kind
                && (models.isEmpty() || models.contains(device.model()))
                && (vendor.isEmpty() || vendor.equals(device.vendor()))
                && partition.equals(device.partition())
                && (capabilities.isEmpty() || device.capabilities().containsAll(capabilities))
                && device.memoryBytes() >= memoryBytes;
    }

    /** Returns the requested total in thousandths of a device. */
    public long totalMilli() {
        return (long) count * milli;
    }
}
