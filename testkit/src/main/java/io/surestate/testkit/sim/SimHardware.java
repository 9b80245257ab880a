package io.surestate.testkit.sim;

import io.surestate.api.DeviceCondition;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.AgentMessage;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceReport;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * A simulated node's hardware. Devices may vanish, return, become unhealthy and recover at any time. Not thread-safe.
 */
final class SimHardware {
    static final long MEMORY_BYTES = 64L << 30;

    private final String hostname;
    private final int cores;
    private final int devices;
    private final boolean rated;
    private final TreeSet<Integer> ill = new TreeSet<>();
    private int there;
    private boolean nvlink;
    private int clique;
    private String ports = "";

    SimHardware(String hostname, int cores, int devices, boolean rated) {
        this.rated = rated;
        this.hostname = hostname;
        this.cores = cores;
        this.devices = devices;
        this.there = devices;
    }

    int devices() {
        return devices;
    }

    /** One domain has one channel to assign, and the other two. */
    void joinNvlinkDomain() {
        nvlink = true;
    }

    /** Returns which of the two cluster UUIDs it has. */
    int rack() {
        return Math.floorMod(hostname.hashCode(), 2);
    }

    void joinClique(int id) {
        clique = id;
    }

    /** Jobs can then reserve named ports. */
    void offerPorts() {
        ports = "20000-20099";
    }

    /** Only the first so many are there from now on. */
    void keep(int devicesThere) {
        there = devicesThere;
    }

    /** Toggles a device's health. */
    void turn(int ordinal) {
        if (!ill.remove(ordinal)) {
            ill.add(ordinal);
        }
    }

    /** Restores all devices and the clique; returns whether anything changed. */
    boolean mend() {
        boolean changed = there != devices || !ill.isEmpty() || clique != 0;
        clique = 0;
        there = devices;
        ill.clear();
        return changed;
    }

    NodeSpec spec() {
        NodeSpec spec = NodeSpec.newBuilder()
                .setHostname(hostname)
                .setMasterPorts(ports)
                .setMemoryBytes(MEMORY_BYTES)
                .addNuma(NumaNode.newBuilder()
                        .addAllCoreIds(IntStream.range(0, cores).boxed().toList())
                        .setMemoryBytes(MEMORY_BYTES))
                .addAllDevices(IntStream.range(0, there).mapToObj(this::device).toList())
                .build();
        NodeSpec.Builder all = (rated ? SimBudgets.rated(spec) : spec).toBuilder();
        if (nvlink) {
            all.setImexChannels(2 + rack())
                    .addDomainsBuilder()
                    .setLevel(Supernodes.NVLINK)
                    .setName(new UUID(0, 1L + rack()) + "." + clique);
        }
        return all.build();
    }

    private Device device(int ordinal) {
        return Device.newBuilder()
                .setOrdinal(ordinal)
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setModel("model")
                .setNumaNode(-1)
                .setHealth(health(ordinal))
                .build();
    }

    private DeviceHealth health(int ordinal) {
        return ill.contains(ordinal) ? DeviceHealth.DEVICE_HEALTH_UNHEALTHY : DeviceHealth.DEVICE_HEALTH_HEALTHY;
    }

    /** A fault of the last device takes the NVLink fabric down, so that no task can use the others either. */
    private NodeConditionList conditions() {
        NodeConditionList.Builder conditions = NodeConditionList.newBuilder();
        if (ill.contains(devices - 1)) {
            conditions
                    .addConditionsBuilder()
                    .setName(DeviceCondition.NVLINK_FABRIC.conditionName())
                    .setReason("down");
        }
        return conditions.build();
    }

    /** The message with what is true of the hardware now. In an NVLink domain, the first device suffers from leftover memory. */
    AgentMessage reported(AgentMessage message) {
        if (message.hasHello()) {
            AgentMessage.Builder hello = message.toBuilder();
            hello.getHelloBuilder().setSpec(spec()).setConditions(conditions());
            return hello.build();
        }
        if (message.hasReport()) {
            List<DeviceReport> health = IntStream.range(0, there)
                    .mapToObj(ordinal -> DeviceReport.newBuilder()
                            .setOrdinal(ordinal)
                            .setHealth(health(ordinal))
                            .setLeftoverMemory(nvlink && ordinal == 0 && ill.contains(0))
                            .build())
                    .toList();
            AgentMessage.Builder report = message.toBuilder();
            report.getReportBuilder().addAllDevices(health).setConditions(conditions());
            return report.build();
        }
        return message;
    }
}
