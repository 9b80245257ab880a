package io.surestate.agent.fake;

import io.surestate.agent.core.NodeSnapshot;
import io.surestate.agent.device.DeviceWarnings;
import io.surestate.agent.device.InactiveLinks;
import io.surestate.agent.handover.GpuMemoryStage;
import io.surestate.api.DeviceCondition;
import io.surestate.api.Supernodes;
import io.surestate.api.node.RdmaConditions;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.FabricState;
import io.surestate.manifest.hardware.HardwareSource;
import io.surestate.manifest.hardware.NvidiaSmiXml;
import io.surestate.manifest.hardware.NvlinkStatus;
import io.surestate.manifest.hardware.TrayFabric;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives a simulated NVL72 tray the state that a {@link TrayFile} describes. The parser and the state machine are those of a real node,
 * but conditions change at once. Only the agent thread uses it.
 */
public final class SimulatedTray {
    private final NodeSpec healthy;
    private final String clusterUuid;
    private final long clique;
    private TrayFabric fabric;
    private List<SimulatedGpu> gpus;
    private boolean slowPort;
    private String file = "";
    private NodeSnapshot snapshot;

    /** A tray that starts in a state without a completed registration has no domain yet, as on its first boot. */
    public SimulatedTray(NodeSpec healthy, String file) {
        String domain = Supernodes.nvlinkDomain(healthy);
        this.healthy = healthy;
        this.clusterUuid = domain.substring(0, domain.indexOf('.'));
        this.clique = Long.parseLong(domain.substring(clusterUuid.length() + 1));
        this.fabric = TrayFabric.booting(file.isEmpty() ? domain : "");
        this.gpus = parse("");
        this.snapshot = NodeSnapshot.of(healthy);
        follow(file);
    }

    private List<SimulatedGpu> parse(String text) {
        return TrayFile.parse(text, healthy.getDevicesCount(), SimulatedGpu.healthy(clique));
    }

    public NodeSnapshot snapshot() {
        return snapshot;
    }

    /** Takes the text of the tray's file, which is empty if there is none. A bad line raises a condition, and changes nothing else. */
    public void follow(String text) {
        if (text.equals(file)) {
            return;
        }
        file = text;
        Map<String, String> conditions = new TreeMap<>();
        try {
            gpus = parse(text);
            slowPort = TrayFile.hasSlowPort(text);
        } catch (IllegalArgumentException bad) {
            conditions.put("discovery/simulated", "its file in the directory fabric, " + bad.getMessage());
        }
        List<DeviceReading> readings = readings();
        fabric = fabric.after(healthy, readings);
        DeviceCondition closed =
                fabric.state() == FabricState.BOOTING ? DeviceCondition.NVIDIA_DRIVER : DeviceCondition.NVLINK_FABRIC;
        conditions.put(closed.conditionName(), fabric.problem());
        conditions.putAll(DeviceWarnings.of("nvidia-smi", readings));
        conditions.put(RdmaConditions.RATE, slowPort ? "port mlx5_0:1 runs at 200 Gb/s and its peers at 400 Gb/s" : "");
        snapshot = compose(readings, conditions);
    }

    private List<DeviceReading> readings() {
        StringBuilder xml = new StringBuilder("<nvidia_smi_log><attached_gpus>" + gpus.size() + "</attached_gpus>");
        Map<String, NvlinkStatus> links = new HashMap<>();
        for (int ordinal = 0; ordinal < gpus.size(); ordinal++) {
            Device device = healthy.getDevices(ordinal);
            xml.append(gpus.get(ordinal).xml(device, clusterUuid));
            links.put(device.getHardwareId(), gpus.get(ordinal).linkStatus());
        }
        List<DeviceReading> listed = NvidiaSmiXml.readLive(new HardwareSource("tray", xml + "</nvidia_smi_log>", ""))
                .readings();
        return new InactiveLinks().addTo(listed, healthy, links);
    }

    private NodeSnapshot compose(List<DeviceReading> readings, Map<String, String> conditions) {
        NodeSpec.Builder spec = healthy.toBuilder().clearDomains().addAllDomains(fabric.domains());
        if (fabric.domain().isEmpty()) {
            spec.clearImexChannels();
        }
        if (fabric.state().takesTasks()) {
            spec.getLinksBuilderList()
                    .forEach(link -> link.setBitsPerSecond(link.getBitsPerSecond()
                            * Math.min(
                                    gpus.get(link.getFromOrdinal()).links(),
                                    gpus.get(link.getToOrdinal()).links())
                            / SimulatedGpu.LINKS));
        }
        Map<Integer, String> faults = new HashMap<>();
        Map<Integer, String> leftovers = new HashMap<>();
        for (DeviceReading gpu : readings) {
            Device.Builder device = spec.getDevicesBuilder(gpu.ordinal());
            if (!gpu.fault().isEmpty()) {
                device.setHealth(DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
                faults.put(gpu.ordinal(), gpu.fault());
            }
            if (gpus.get(gpu.ordinal()).memoryLeft()) {
                leftovers.put(gpu.ordinal(), GpuMemoryStage.reason("a simulated job", device.getMemoryBytes()));
            }
        }
        NodeConditionList.Builder raised = NodeConditionList.newBuilder();
        conditions.values().removeIf(String::isEmpty);
        conditions.forEach(
                (name, reason) -> raised.addConditionsBuilder().setName(name).setReason(reason));
        return new NodeSnapshot(spec.build(), faults, raised.build()).withLeftoverMemory(leftovers);
    }
}
