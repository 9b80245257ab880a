package io.surestate.scheduler.capacity;

import io.surestate.api.DeviceCondition;
import io.surestate.api.Names;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import io.surestate.scheduler.rule.Rule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Builds a {@link NodeRow}. Not thread-safe. */
public final class NodeRowBuilder {
    record Device(int ordinal, DeviceClass type, int numaNode, int freeMilli) {}

    record Joined(int one, int other, long bits) {}

    record Switched(List<Integer> ordinals, List<String> nics) {}

    final String name;
    private final List<int[]> singleCores = new ArrayList<>();
    private final Map<Integer, Integer> singleCoresFree = new LinkedHashMap<>();
    private @Nullable CoreLayout layout;
    private IntUnaryOperator coreFreeMilli = id -> singleCoresFree.getOrDefault(id, 0);
    final List<Device> devices = new ArrayList<>();
    final List<Joined> links = new ArrayList<>();
    final List<Consumable> named = new ArrayList<>();
    final List<Switched> switches = new ArrayList<>();
    NodeSpec spec = NodeSpec.getDefaultInstance();
    long epoch;
    int penalty;
    boolean attested;
    boolean degradedPort;
    List<DeviceCondition> deviceConditions = List.of();
    Set<Rule> pressure = Set.of();
    long flatCapacityMilli;
    long flatFreeMilli;
    long memoryCapacityBytes;
    long memoryFreeBytes;
    long devicesUsableMilli;

    NodeRowBuilder(String name) {
        this.name = name;
    }

    /** Sets the spec against which node selectors are matched. */
    public NodeRowBuilder describedBy(NodeSpec value) {
        spec = value;
        return this;
    }

    /** Sets whether the node has an attestation verdict. */
    public NodeRowBuilder attested(boolean value) {
        attested = value;
        return this;
    }

    public NodeRowBuilder deviceConditions(List<DeviceCondition> value) {
        deviceConditions = value;
        return this;
    }

    /** Sets whether one of the node's RDMA ports is down or slow. */
    public NodeRowBuilder degradedPort(boolean value) {
        degradedPort = value;
        return this;
    }

    public NodeRowBuilder epoch(long value) {
        epoch = value;
        return this;
    }

    /** Sets a base penalty for every placement on the node. The default is 0. */
    public NodeRowBuilder penalty(int value) {
        penalty = value;
        return this;
    }

    /** Sets the node's pressure signals, which the placement rules weight. */
    public NodeRowBuilder pressure(Set<Rule> value) {
        pressure = value.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(value));
        return this;
    }

    /** Sets the CPU as a sum of millicores, all of them free. It is ignored if {@link #core} is called. */
    public NodeRowBuilder flatCpu(long capacityMilli) {
        flatCapacityMilli = capacityMilli;
        flatFreeMilli = capacityMilli;
        return this;
    }

    /** Adds a core with its id and its free thousandths. */
    public NodeRowBuilder core(int id, int freeMilli) {
        return core(id, freeMilli, DeviceChoice.ANYWHERE);
    }

    /** Adds a core of a NUMA node. */
    public NodeRowBuilder core(int id, int freeMilli, int numaNode) {
        singleCores.add(new int[] {id, numaNode});
        singleCoresFree.put(id, freeMilli);
        return this;
    }

    /** Sets all cores at once, with the free thousandths of each id. */
    public NodeRowBuilder cores(CoreLayout cores, IntUnaryOperator freeMilli) {
        layout = cores;
        coreFreeMilli = freeMilli;
        return this;
    }

    /** Sets the memory, all of it free. */
    public NodeRowBuilder memory(long capacityBytes) {
        return memory(capacityBytes, capacityBytes);
    }

    public NodeRowBuilder memory(long capacityBytes, long freeBytes) {
        if (freeBytes < 0 || freeBytes > capacityBytes) {
            throw new IllegalArgumentException(
                    Names.message("freeBytes", Long.toString(freeBytes), "0-" + capacityBytes));
        }
        memoryCapacityBytes = capacityBytes;
        memoryFreeBytes = freeBytes;
        return this;
    }

    /** Adds a device with its ordinal on the node and its free thousandths. A value of 0 keeps it out of use. */
    public NodeRowBuilder device(int ordinal, DeviceKind kind, String model, int freeMilli) {
        return device(ordinal, new DeviceClass(kind, model), DeviceChoice.ANYWHERE, freeMilli);
    }

    /** Adds a device with its full class and its NUMA node, which is -1 if unknown. */
    public NodeRowBuilder device(int ordinal, DeviceClass type, int numaNode, int freeMilli) {
        devices.add(new Device(ordinal, type, numaNode, freeMilli));
        return this;
    }

    /**
     * Sets the thousandths of all devices that are free when the node has no allocation. The default is what is free
     * now.
     */
    public NodeRowBuilder devicesUsable(long milli) {
        devicesUsableMilli = milli;
        return this;
    }

    /** Adds a link between the devices with these ordinals. */
    public NodeRowBuilder link(int one, int other, long bitsPerSecond) {
        links.add(new Joined(one, other, bitsPerSecond));
        return this;
    }

    /** Adds a NIC with its total and free bandwidth in bit/s. */
    public NodeRowBuilder nic(String nic, long capacity, long free) {
        named.add(new Consumable(Consumable.Kind.NIC, nic, capacity, free));
        return this;
    }

    /** Adds a PCIe switch with the ordinals of its devices and the names of its NICs. */
    public NodeRowBuilder pcieSwitch(List<Integer> ordinals, List<String> nics) {
        switches.add(new Switched(List.copyOf(ordinals), List.copyOf(nics)));
        return this;
    }

    /** Adds a local storage with its total and free bytes. */
    public NodeRowBuilder storage(String storage, long capacity, long free) {
        named.add(new Consumable(Consumable.Kind.STORAGE, storage, capacity, free));
        return this;
    }

    /** Adds a consumable resource with its total and free amount. */
    public NodeRowBuilder consumable(String consumable, long capacity, long free) {
        named.add(new Consumable(Consumable.Kind.GENERIC, consumable, capacity, free));
        return this;
    }

    public NodeRow build() {
        return new NodeRow(this);
    }

    Cores buildCores(CoreLayout cores) {
        return cores.ids.length == 0
                ? new FlatCores(flatCapacityMilli, flatFreeMilli)
                : new ExactCores(cores, coreFreeMilli);
    }

    CoreLayout layout() {
        return layout == null ? new CoreLayout(singleCores) : layout;
    }

    /**
     * Uses a loop because rows are built for every probe of a reservation, where a stream would cost more than the rest
     * of the row.
     */
    private static <T> int[] column(List<T> rows, ToIntFunction<T> field) {
        int[] values = new int[rows.size()];
        for (int at = 0; at < values.length; at++) {
            values[at] = field.applyAsInt(rows.get(at));
        }
        return values;
    }

    Devices buildDevices() {
        devices.sort(Comparator.comparingInt(Device::ordinal));
        List<DeviceClass> classes = new ArrayList<>();
        for (Device device : devices) {
            if (!classes.contains(device.type())) {
                classes.add(device.type());
            }
        }
        return new Devices(
                List.copyOf(classes),
                column(devices, device -> classes.indexOf(device.type())),
                column(devices, Device::ordinal),
                column(devices, Device::numaNode),
                column(devices, Device::freeMilli));
    }

    PcieSwitches buildSwitches(Devices devices, NodeConsumables named) {
        if (switches.isEmpty()) {
            return new PcieSwitches(new int[0], new int[0]);
        }
        int[] ofDevices = new int[devices.count()];
        int[] ofNamed = new int[named.count()];
        Arrays.fill(ofDevices, PcieSwitches.NONE);
        Arrays.fill(ofNamed, PcieSwitches.NONE);
        for (int at = 0; at < switches.size(); at++) {
            for (int ordinal : switches.get(at).ordinals()) {
                ofDevices[devices.position(ordinal)] = at;
            }
            for (String nic : switches.get(at).nics()) {
                ofNamed[named.position(Consumable.Kind.NIC, nic)] = at;
            }
        }
        return new PcieSwitches(ofDevices, ofNamed);
    }

    DeviceLinks buildLinks(Devices devices) {
        if (links.isEmpty()) {
            return DeviceLinks.none(devices.count());
        }
        long[] bits = new long[devices.count() * devices.count()];
        for (Joined pair : links) {
            int one = devices.position(pair.one());
            int other = devices.position(pair.other());
            bits[one * devices.count() + other] += pair.bits();
            bits[other * devices.count() + one] += pair.bits();
        }
        return new DeviceLinks(devices.count(), bits);
    }
}
