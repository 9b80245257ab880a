package io.surestate.scheduler.capacity;

import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.stream.IntStream;

/** Selects the cores, devices and consumables that one task gets on a node. Pure. */
public final class ResourceSelector {
    private final NodeRow node;
    private final Devices devices;
    private final DeviceLinks links;
    private final PcieSwitches switches;
    private final NodeConsumables named;

    private ResourceSelector(NodeRow node) {
        this.node = node;
        this.devices = node.devices();
        this.links = node.links();
        this.switches = node.switches();
        this.named = node.named();
    }

    /**
     * Selects the exact resources for a task whose devices are chosen, without taking them. The result is empty if its
     * other resources do not fit. Among equivalent devices it prefers those on the NIC's PCIe switch, if bandwidth is
     * requested, and then the best connected. Cores come from the devices' NUMA node.
     */
    public static Optional<Fit> fit(NodeRow node, Shape shape, DeviceChoice choice) {
        return node.fitsBesideDevices(shape)
                ? Optional.of(new ResourceSelector(node).select(shape, choice))
                : Optional.empty();
    }

    private Fit select(Shape shape, DeviceChoice choice) {
        boolean allDevices = shape.extent() == Extent.NODE_AND_DEVICES;
        int[] positions = allDevices
                ? IntStream.range(0, devices.count())
                        .filter(position -> devices.free(position) > 0)
                        .toArray()
                : joined(choice, shape.others().networkBits());
        boolean all = shape.extent() != Extent.REQUEST;
        return new Fit(
                all
                        ? node.cores().choose(node.cpuCapacityMilli(), DeviceChoice.ANYWHERE)
                        : node.cores().choose(shape.cpuMilli(), numaNode(choice, positions)),
                all ? node.memoryCapacityBytes() : shape.memoryBytes(),
                positions,
                allDevices ? Arrays.stream(positions).map(devices::free).toArray() : choice.milli(),
                named.choose(shape.others(), resource -> switches.known() && switches.near(resource, positions)),
                Collections.emptyMap());
    }

    /** Returns the NUMA node for the cores: that of the choice, or else the one that all devices share. */
    private int numaNode(DeviceChoice choice, int[] positions) {
        if (choice.numaNode() != DeviceChoice.ANYWHERE || positions.length == 0) {
            return choice.numaNode();
        }
        int first = devices.numaNode(positions[0]);
        boolean together = Arrays.stream(positions).allMatch(position -> devices.numaNode(position) == first);
        return together ? first : DeviceChoice.ANYWHERE;
    }

    /**
     * Returns the positions of the chosen devices. If all of them are equivalent, it substitutes the best-connected
     * ones.
     */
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
}
