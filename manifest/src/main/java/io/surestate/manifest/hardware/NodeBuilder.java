package io.surestate.manifest.hardware;

import io.surestate.api.ExpansionMemory;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Link;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.PcieSwitch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Builds a node while its hardware file is parsed. Not thread-safe. */
final class NodeBuilder {
    /** Marks an unknown socket or NUMA node. */
    static final int UNKNOWN = -1;

    private final HardwareSource source;
    private final NodeSpec.Builder spec = NodeSpec.newBuilder();
    private final TreeMap<Integer, NumaNode.Builder> numa = new TreeMap<>();
    private final TreeMap<String, PcieSwitch.Builder> switches = new TreeMap<>();
    private final CpuCaches caches = new CpuCaches();
    private final BitSet cores = new BitSet();
    private final Set<String> notes = new LinkedHashSet<>();
    private final List<DeviceReading> readings = new ArrayList<>();

    NodeBuilder(HardwareSource source) {
        this.source = source;
    }

    /** Exposes the spec for fields that need no special handling. */
    NodeSpec.Builder spec() {
        return spec;
    }

    CpuCaches caches() {
        return caches;
    }

    void note(String sentence) {
        notes.add(sentence);
    }

    void reading(DeviceReading of) {
        readings.add(of);
    }

    /** Returns the NUMA node, creating it on first use. */
    NumaNode.Builder numaNode(int id) {
        return numa.computeIfAbsent(id, key -> NumaNode.newBuilder().setId(key).setSocket(UNKNOWN));
    }

    /** Assigns cores to a NUMA node, except those already assigned to another. */
    void cores(int numaNode, BitSet more) {
        NumaNode.Builder at = numaNode(numaNode);
        BitSet fresh = (BitSet) more.clone();
        fresh.andNot(cores);
        BitSet elsewhere = (BitSet) more.clone();
        elsewhere.andNot(fresh);
        at.getCoreIdsList().forEach(elsewhere::clear);
        if (!elsewhere.isEmpty()) {
            note("cores " + elsewhere + " are listed in NUMA node " + numaNode
                    + " and in an earlier one; the earlier one keeps them");
        }
        BitSet all = fresh;
        at.getCoreIdsList().forEach(all::set);
        at.clearCoreIds().addAllCoreIds(CpuSets.ascending(all));
        cores.or(more);
    }

    /** Takes the next ordinal. */
    Device.Builder device() {
        if (spec.getDevicesCount() == NodeLimits.DEVICES_PER_NODE_MAX) {
            throw source.problem("more than " + NodeLimits.DEVICES_PER_NODE_MAX + " devices (expected: one machine)");
        }
        return spec.addDevicesBuilder().setOrdinal(spec.getDevicesCount() - 1).setNumaNode(UNKNOWN);
    }

    /** @param bitsPerSecond in one direction; 0 = unknown */
    void link(int from, int to, String type, long bitsPerSecond) {
        spec.addLinks(Link.newBuilder()
                .setFromOrdinal(from)
                .setToOrdinal(to)
                .setType(type)
                .setBitsPerSecond(bitsPerSecond));
    }

    /** Records an attachment to a PCIe switch; switches with only one are omitted. */
    void attachToSwitch(String port, String member) {
        switches.computeIfAbsent(port, first -> PcieSwitch.newBuilder()).addMembers(member);
    }

    /** Builds the hardware of one unnamed machine. */
    Hardware build() {
        List<String> all = new ArrayList<>(notes);
        return new Hardware(List.of(Node.newBuilder().setSpec(finished()).build()), all, readings);
    }

    private NodeSpec finished() {
        if (cores.cardinality() > NodeLimits.CORES_PER_NODE_MAX) {
            throw source.problem(
                    cores.cardinality() + " cores (expected: at most " + NodeLimits.CORES_PER_NODE_MAX + " in a node)");
        }
        numa.values().forEach(spec::addNuma);
        ExpansionMemory.offer(spec);
        switches.values().stream().filter(found -> found.getMembersCount() > 1).forEach(spec::addPcieSwitches);
        return spec.addAllCaches(caches.list()).build();
    }
}
