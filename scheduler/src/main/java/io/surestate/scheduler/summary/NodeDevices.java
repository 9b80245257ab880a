package io.surestate.scheduler.summary;

import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DomainSummary;
import io.surestate.api.v1.WithheldCause;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counts the devices of one node by their state. Immutable once constructed. */
final class NodeDevices {
    /** Describes a task that takes all devices of a node's most numerous kind. */
    record Size(DeviceKind kind, int count) {
        static final Size NONE = new Size(DeviceKind.DEVICE_KIND_UNSPECIFIED, 0);
        static final Comparator<Size> ORDER =
                Comparator.comparingInt(Size::count).thenComparing(Size::kind, Comparator.reverseOrder());
    }

    private final NodeEntry entry;
    private final Optional<WithheldCause> withheld;
    private final Size size;
    private final List<Device> free = new ArrayList<>();
    private int used;
    private int reserved;
    private int outOfService;

    /** Takes the kind of reservation that has the node now, if any has. */
    NodeDevices(NodeEntry entry, Optional<WithheldCause> reservation) {
        this.entry = entry;
        boolean full = isFull(entry);
        boolean hasUsable = entry.node().getSpec().getDevicesCount() == 0;
        List<DeviceCondition> conditions = entry.deviceConditions();
        Map<DeviceKind, Integer> installed = new EnumMap<>(DeviceKind.class);
        for (Device device : entry.node().getSpec().getDevicesList()) {
            int ordinal = device.getOrdinal();
            if (entry.capacity().deviceMilli(ordinal) == 0) {
                continue;
            }
            if (device.getParentPlusOne() == 0) {
                installed.merge(device.getKind(), 1, Integer::sum);
            }
            boolean usable = entry.schedulable() && !entry.quarantined(ordinal) && !isBlocked(device, conditions);
            hasUsable |= usable;
            if (entry.ready() && (entry.occupied().devices().has(ordinal) || (usable && full))) {
                used++;
            } else if (!usable) {
                outOfService++;
            } else if (reservation.isPresent() || entry.free().deviceMilli(ordinal) < Amounts.WHOLE_MILLI) {
                reserved++;
            } else {
                free.add(device);
            }
        }
        size = largest(installed);
        if (!entry.schedulable() || !hasUsable) {
            withheld = Optional.of(WithheldCause.WITHHELD_CAUSE_OUT_OF_SERVICE);
        } else {
            withheld = full ? Optional.of(WithheldCause.WITHHELD_CAUSE_FULL) : reservation;
        }
    }

    private static Size largest(Map<DeviceKind, Integer> installed) {
        Size largest = Size.NONE;
        for (Map.Entry<DeviceKind, Integer> kind : installed.entrySet()) {
            if (kind.getValue() > largest.count()) {
                largest = new Size(kind.getKey(), kind.getValue());
            }
        }
        return largest;
    }

    private static boolean isBlocked(Device device, List<DeviceCondition> conditions) {
        return !conditions.isEmpty()
                && conditions.stream().anyMatch(condition -> condition.blocks(device.getKind(), false));
    }

    private static boolean isFull(NodeEntry entry) {
        return !entry.allocations().isEmpty()
                && (entry.free().cores().totalMilli() == 0
                        || (entry.free().memoryBytes() == 0 && entry.capacity().memoryBytes() > 0));
    }

    String name() {
        return entry.node().getName();
    }

    Size size() {
        return size;
    }

    /** Returns why none of its devices is free, if that is not only because they are allocated. */
    Optional<WithheldCause> withheld() {
        return withheld;
    }

    void addTo(DomainSummary.Builder sum) {
        sum.setNodes(sum.getNodes() + 1)
                .setDevices(sum.getDevices() + used + reserved + outOfService + free.size())
                .setUsed(sum.getUsed() + used)
                .setReserved(sum.getReserved() + reserved)
                .setOutOfService(sum.getOutOfService() + outOfService)
                .setFree(sum.getFree() + free.size());
    }

    /** Returns whether a task of this size fits. One without devices needs an idle node. */
    boolean fits(Size task) {
        return task.count() == 0
                ? withheld.isEmpty() && entry.allocations().isEmpty()
                : freeFor(task).size() == task.count();
    }

    /** Returns the devices that such a task would get. */
    Claim claim(Size task) {
        Claim.Builder claim = Claim.newBuilder();
        freeFor(task)
                .forEach(device -> claim.addDevicesBuilder()
                        .setOrdinal(device.getOrdinal())
                        .setMilli(Amounts.WHOLE_MILLI));
        return claim.build();
    }

    private List<Device> freeFor(Size task) {
        List<Device> devices = new ArrayList<>(task.count());
        for (Device device : free) {
            if (devices.size() < task.count() && device.getKind() == task.kind() && device.getParentPlusOne() == 0) {
                devices.add(device);
            }
        }
        return devices;
    }
}
