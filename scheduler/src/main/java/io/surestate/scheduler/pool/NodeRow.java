package io.surestate.scheduler.pool;

import io.surestate.api.Names;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.NicShare;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.StorageShare;
import io.surestate.scheduler.rule.Rule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * What is free on one node: cores by id (or, of planning nodes, a sum of millicores), bytes of memory, thousandths of each device, consumables. Mutable;
 * changed only through its {@link Pool}; one thread. Devices are addressed by their position here, ascending by ordinal.
 */
public final class NodeRow {
    private final String name;
    private final NodeSpec spec;
    private final long epoch;
    private final int penalty;
    private final Set<Rule> pressure;
    private final Cores cores;
    private final long memoryCapacityBytes;
    private final Devices devices;
    private final long devicesUsableMilli;
    private final DeviceLinks links;
    private final NodeConsumables named;
    private final PcieSwitches switches;
    private final int[] numaNodes;
    private long memoryFreeBytes;

    NodeRow(NodeRowBuilder from) {
        name = from.name;
        spec = from.spec;
        epoch = from.epoch;
        penalty = from.penalty;
        pressure = from.pressure;
        memoryCapacityBytes = from.memoryCapacityBytes;
        memoryFreeBytes = from.memoryFreeBytes;
        from.coreFree.sort(Comparator.comparingInt(core -> core[0]));
        cores = from.coreFree.isEmpty()
                ? new FlatCores(from.flatCapacityMilli, from.flatFreeMilli)
                : new ExactCores(
                        from.coreFree.stream().mapToInt(core -> core[0]).toArray(),
                        from.coreFree.stream().mapToInt(core -> core[1]).toArray(),
                        from.coreFree.stream().mapToInt(core -> core[2]).toArray());
        numaNodes = from.coreFree.stream()
                .mapToInt(core -> core[2])
                .distinct()
                .sorted()
                .toArray();
        from.devices.sort(Comparator.comparingInt(NodeRowBuilder.Device::ordinal));
        List<DeviceClass> classes = from.devices.stream()
                .map(NodeRowBuilder.Device::type)
                .distinct()
                .toList();
        devices = new Devices(
                classes,
                from.devices.stream()
                        .mapToInt(device -> classes.indexOf(device.type()))
                        .toArray(),
                from.devices.stream().mapToInt(NodeRowBuilder.Device::ordinal).toArray(),
                from.devices.stream().mapToInt(NodeRowBuilder.Device::numaNode).toArray(),
                from.devices.stream().mapToInt(NodeRowBuilder.Device::freeMilli).toArray());
        devicesUsableMilli = Math.max(from.devicesUsableMilli, devices.freeMilli());
        links = links(from.links);
        named = new NodeConsumables(from.named);
        switches = switches(from.switches);
    }

    private PcieSwitches switches(List<NodeRowBuilder.Switched> known) {
        if (known.isEmpty()) {
            return new PcieSwitches(new int[0], new int[0]);
        }
        int[] ofDevices = new int[devices.count()];
        int[] ofNamed = new int[named.count()];
        Arrays.fill(ofDevices, PcieSwitches.NONE);
        Arrays.fill(ofNamed, PcieSwitches.NONE);
        for (int at = 0; at < known.size(); at++) {
            for (int ordinal : known.get(at).ordinals()) {
                ofDevices[devices.position(ordinal)] = at;
            }
            for (String nic : known.get(at).nics()) {
                ofNamed[named.position(Consumable.Kind.NIC, nic)] = at;
            }
        }
        return new PcieSwitches(ofDevices, ofNamed);
    }

    private DeviceLinks links(List<NodeRowBuilder.Joined> joined) {
        if (joined.isEmpty()) {
            return DeviceLinks.none(devices.count());
        }
        long[] bits = new long[devices.count() * devices.count()];
        for (NodeRowBuilder.Joined pair : joined) {
            int one = devices.position(pair.one());
            int other = devices.position(pair.other());
            bits[one * devices.count() + other] += pair.bits();
            bits[other * devices.count() + one] += pair.bits();
        }
        return new DeviceLinks(devices.count(), bits);
    }

    /** A builder for a row, initially without resources. */
    public static NodeRowBuilder builder(String name) {
        return new NodeRowBuilder(name);
    }

    public String name() {
        return name;
    }

    public long epoch() {
        return epoch;
    }

    /** The node's penalty for a task of that shape; lower penalties win over any policy score. */
    public int penalty(Shape shape) {
        return pressure.isEmpty() ? penalty : penalty + shape.pressureWeights().penalty(pressure);
    }

    public long cpuCapacityMilli() {
        return cores.capacityMilli();
    }

    public long cpuFreeMilli() {
        return cores.freeMilli();
    }

    public long memoryCapacityBytes() {
        return memoryCapacityBytes;
    }

    public long memoryFreeBytes() {
        return memoryFreeBytes;
    }

    public int deviceCount() {
        return devices.count();
    }

    public DeviceClass deviceClass(int position) {
        return devices.classes().get(devices.classOf(position));
    }

    /** The classes of its devices, each once, in the order of first appearance. */
    public List<DeviceClass> deviceClasses() {
        return devices.classes();
    }

    public int deviceOrdinal(int position) {
        return devices.ordinal(position);
    }

    /** Thousandths free of the device at that position, 0-1000. */
    public int deviceFreeMilli(int position) {
        return devices.free(position);
    }

    /** Thousandths free of all devices together. */
    public long devicesFreeMilli() {
        return devices.freeMilli();
    }

    /** Tasks of that class that were placed here, less those that went. */
    public int held(Demand demand) {
        return devices.held(demand);
    }

    /** Whether the node has anything to give, free or not. */
    public boolean hasAnything() {
        return cpuCapacityMilli() > 0 || memoryCapacityBytes > 0 || deviceCount() > 0;
    }

    Devices devices() {
        return devices;
    }

    /** Whether all but the devices suffices. A node that is out of use has nothing, and takes not even what asks for nothing. */
    public boolean fitsBesideDevices(Shape shape) {
        return hasAnything()
                && shape.memoryBytes() <= memoryFreeBytes
                && cores.fits(shape.cpuMilli())
                && named.fits(shape.others())
                && (!shape.others().exclusive() || isIdle())
                && (!shape.others().allDevices() || devices.freeMilli() >= devicesUsableMilli)
                && isSelectedBy(shape);
    }

    /** Whether all cores and memory are free. */
    public boolean isIdle() {
        return memoryFreeBytes == memoryCapacityBytes && cpuFreeMilli() == cpuCapacityMilli();
    }

    public boolean isSelectedBy(Shape shape) {
        return shape.others().nodes().matches(name, spec);
    }

    /** The maximal cliques of devices linked by at least this bandwidth. */
    List<BitSet> cliques(long leastBits) {
        return links.cliques(leastBits);
    }

    /** The NUMA nodes that have cores. */
    IntStream numaNodes() {
        return Arrays.stream(numaNodes);
    }

    boolean coresFitIn(Shape shape, int numaNode) {
        return cores.fitsIn(shape.cpuMilli(), numaNode);
    }

    /** Describes the consumables missing for this many tasks, if any. */
    public List<String> missingNamed(Shape shape, long tasks) {
        return named.missing(shape.others(), tasks);
    }

    /** How many tasks can have their consumables here beside each other, at most. */
    public long timesNamed(Shape shape) {
        return named.times(shape.others());
    }

    /**
     * The exact resources for a task whose devices are chosen, or empty if others are insufficient. Among equivalent
     * devices it prefers those on the NIC's PCIe switch, if bandwidth is requested, then the best connected. Cores come
     * from the devices' NUMA node. Changes nothing.
     */
    public Optional<Fit> fit(Shape shape, DeviceChoice choice) {
        if (!fitsBesideDevices(shape)) {
            return Optional.empty();
        }
        boolean allDevices = shape.others().allDevices();
        int[] positions = allDevices
                ? IntStream.range(0, devices.count())
                        .filter(position -> devices.free(position) > 0)
                        .toArray()
                : joined(choice, shape.others().networkBits());
        boolean all = shape.others().exclusive();
        return Optional.of(new Fit(
                all
                        ? cores.choose(cpuCapacityMilli(), DeviceChoice.ANYWHERE)
                        : cores.choose(shape.cpuMilli(), numaNode(choice, positions)),
                all ? memoryCapacityBytes : shape.memoryBytes(),
                positions,
                allDevices ? Arrays.stream(positions).map(devices::free).toArray() : choice.milli(),
                named.choose(shape.others(), resource -> switches.known() && switches.near(resource, positions))));
    }

    /** The NUMA node for the cores: that of the choice, else the one shared by all devices. */
    private int numaNode(DeviceChoice choice, int[] positions) {
        if (choice.numaNode() != DeviceChoice.ANYWHERE || positions.length == 0) {
            return choice.numaNode();
        }
        int first = devices.numaNode(positions[0]);
        boolean together = Arrays.stream(positions).allMatch(position -> devices.numaNode(position) == first);
        return together ? first : DeviceChoice.ANYWHERE;
    }

    /** The same choice with the best-connected devices, if all chosen ones are equivalent. */
    private int[] joined(DeviceChoice choice, long networkBits) {
        int[] positions = choice.positions();
        boolean nearNic = positions.length > 0 && networkBits > 0 && switches.known();
        if (!nearNic && (positions.length < 2 || !links.known())) {
            return positions;
        }
        int first = positions[0];
        boolean alike = IntStream.range(0, positions.length)
                .allMatch(i -> devices.alike(positions[i], first) && choice.milli(i) == choice.milli(0));
        if (!alike) {
            return positions;
        }
        int[] candidates = IntStream.range(0, devices.count())
                .filter(position ->
                        devices.alike(position, first) && choice.allows(position, devices.numaNode(position)))
                .toArray();
        int[] near = nearNic
                ? switches.together(candidates, positions.length, resource -> named.isNicWith(resource, networkBits))
                : candidates;
        // If no single switch suffices, only links can change the policy's choice.
        return near.length == candidates.length && !links.known() ? positions : links.best(near, positions.length);
    }

    /** The fit as an API claim: core ids, bytes, device ordinals. */
    public Claim claim(Fit fit) {
        Claim.Builder claim = Claim.newBuilder().setMemoryBytes(fit.memoryBytes());
        for (int i = 0; i < fit.coreCount(); i++) {
            claim.addCores(CoreShare.newBuilder().setCoreId(fit.coreId(i)).setMilli(fit.coreMilli(i)));
        }
        for (int i = 0; i < fit.deviceCount(); i++) {
            claim.addDevices(DeviceShare.newBuilder()
                    .setOrdinal(devices.ordinal(fit.devicePosition(i)))
                    .setMilli(fit.deviceMilli(i)));
        }
        for (ConsumableShare share : fit.named()) {
            Consumable resource = named.at(share.at());
            switch (resource.kind()) {
                case NIC ->
                    claim.addNics(NicShare.newBuilder().setNic(resource.name()).setBitsPerSecond(share.amount()));
                case STORAGE ->
                    claim.addStorage(StorageShare.newBuilder()
                            .setStorage(resource.name())
                            .setBytes(share.amount()));
                case GENERIC ->
                    claim.addCountables(
                            Countable.newBuilder().setName(resource.name()).setAmount(share.amount()));
            }
        }
        return claim.build();
    }

    /** What a claim on this node takes of this row; names only cores and devices that the node has. */
    public Fit fitOf(Claim claim) {
        CoreShares shares = new CoreShares(
                claim.getCoresList().stream().mapToInt(CoreShare::getCoreId).toArray(),
                claim.getCoresList().stream().mapToInt(CoreShare::getMilli).toArray());
        return new Fit(
                shares,
                claim.getMemoryBytes(),
                claim.getDevicesList().stream()
                        .mapToInt(device -> devices.position(device.getOrdinal()))
                        .toArray(),
                claim.getDevicesList().stream().mapToInt(DeviceShare::getMilli).toArray(),
                namedOf(claim));
    }

    private List<ConsumableShare> namedOf(Claim claim) {
        List<ConsumableShare> shares = new ArrayList<>();
        claim.getNicsList()
                .forEach(nic -> shares.add(new ConsumableShare(
                        named.position(Consumable.Kind.NIC, nic.getNic()), nic.getBitsPerSecond())));
        claim.getStorageList()
                .forEach(storage -> shares.add(new ConsumableShare(
                        named.position(Consumable.Kind.STORAGE, storage.getStorage()), storage.getBytes())));
        claim.getCountablesList()
                .forEach(consumable -> shares.add(new ConsumableShare(
                        named.position(Consumable.Kind.GENERIC, consumable.getName()), consumable.getAmount())));
        return List.copyOf(shares);
    }

    void take(Fit fit) {
        change(fit, -1);
    }

    void release(Fit fit) {
        change(fit, 1);
    }

    /** All or nothing: each side checks before it changes, and memory, which cannot fail after its check, goes last. */
    private void change(Fit fit, int sign) {
        long memory = memoryFreeBytes + sign * fit.memoryBytes();
        if (memory < 0 || memory > memoryCapacityBytes) {
            throw new IllegalArgumentException(Names.message(
                    "memoryBytes", Long.toString(fit.memoryBytes()), "free stays in 0-" + memoryCapacityBytes));
        }
        changeCores(fit, sign);
        try {
            named.change(fit.named(), sign);
        } catch (IllegalArgumentException refused) {
            changeCores(fit, -sign);
            throw refused;
        }
        try {
            devices.change(fit, sign);
        } catch (IllegalArgumentException refused) {
            named.change(fit.named(), -sign);
            changeCores(fit, -sign);
            throw refused;
        }
        memoryFreeBytes = memory;
    }

    private void changeCores(Fit fit, int sign) {
        if (sign < 0) {
            cores.take(fit);
        } else {
            cores.release(fit);
        }
    }

    /** Whether every shape fits, and scores, the same on both: the free amounts are equal, devices up to their order. */
    boolean sameState(NodeRow that) {
        return memoryFreeBytes == that.memoryFreeBytes
                && memoryCapacityBytes == that.memoryCapacityBytes
                && cores.getClass() == that.cores.getClass()
                && cores.capacityMilli() == that.cores.capacityMilli()
                && cores.state() == that.cores.state()
                && Arrays.equals(numaNodes, that.numaNodes)
                && devicesUsableMilli == that.devicesUsableMilli
                && named.sameState(that.named)
                && devices.sameState(that.devices);
    }

    /** Equal for rows of {@link #sameState}. */
    long stateHash() {
        long hash = devices.stateHash(memoryFreeBytes) * 31 + cores.state();
        hash = (hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L;
        return hash ^ (hash >>> 32);
    }
}
