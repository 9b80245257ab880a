package io.surestate.manifest.hardware;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.NodeSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The state machine of a tray in its NVLink fabric. The driver's newest readings decide the state, so a state ends with its cause.
 * Only the domain carries over: a tray keeps it until a completed registration names another, and fails while it has none. It is pure.
 *
 * @param domain is empty if the tray has none
 * @param detail names a GPU that causes the state, and the remedy
 */
public record TrayFabric(FabricState state, String domain, String detail) {
    /** Returns the state of a tray whose driver has not answered, and which last had this domain. */
    public static TrayFabric booting(String domain) {
        return new TrayFabric(FabricState.BOOTING, domain, "the driver lists no GPU");
    }

    /** Returns the state that these readings give a tray with these devices and this domain, or {@code NONE} without any. */
    public static TrayFabric of(NodeSpec tray, List<DeviceReading> readings) {
        TrayFabric known = new TrayFabric(FabricState.NONE, Supernodes.nvlinkDomain(tray), "");
        return readings.isEmpty() ? known : known.after(tray, readings);
    }

    /** Returns the state after these readings. A GPU with a fault of its own is quarantined, and does not close the tray. */
    public TrayFabric after(NodeSpec tray, List<DeviceReading> readings) {
        List<DeviceReading> working =
                readings.stream().filter(gpu -> gpu.fault().isEmpty()).toList();
        String next = domainAfter(working.isEmpty() ? readings : working);
        return working.stream()
                .filter(gpu -> gpu.fabric().state() != FabricState.NONE || needsFabric(gpu, tray, readings))
                .map(gpu -> ofGpu(gpu, next))
                .max(Comparator.comparing(TrayFabric::state))
                .orElseGet(() -> readings.isEmpty() ? booting(next) : new TrayFabric(FabricState.NONE, next, ""));
    }

    /** MIG turns off a GPU's links, and a card of another model than those in the fabric, as for a display, has none. */
    private static boolean needsFabric(DeviceReading gpu, NodeSpec tray, List<DeviceReading> readings) {
        Device device = tray.getDevices(gpu.ordinal());
        List<String> models = readings.stream()
                .filter(other -> other.fabric().state() != FabricState.NONE)
                .map(other -> tray.getDevices(other.ordinal()).getModel())
                .toList();
        return device.getParentPlusOne() == 0
                && tray.getDevicesList().stream().noneMatch(other -> other.getParentPlusOne() == gpu.ordinal() + 1)
                && (models.isEmpty() || models.contains(device.getModel()));
    }

    private static TrayFabric ofGpu(DeviceReading gpu, String domain) {
        GpuFabric fabric = gpu.fabric();
        String name = "GPU " + gpu.ordinal();
        if (!fabric.state().takesTasks() || fabric.domain().equals(domain)) {
            return new TrayFabric(fabric.state(), domain, name + " " + fabric.detail());
        }
        return fabric.domain().isEmpty()
                ? new TrayFabric(
                        FabricState.FAILED,
                        domain,
                        name + " is in no NVLink domain, and the tray in " + domain
                                + "; reset the GPU or reboot, and check the NVLink switches")
                : new TrayFabric(
                        FabricState.OTHER_CLIQUE,
                        domain,
                        name + " is in " + fabric.domain() + ", and the tray in " + domain
                                + "; if this lasts, put all its GPUs into one partition");
    }

    /** A GPU without a partition still prints a clique, which only serves a tray that has no domain yet. */
    private String domainAfter(List<DeviceReading> gpus) {
        Map<String, Long> registered = domains(gpus, TrayFabric::isRegistered);
        if (!registered.isEmpty()) {
            return registered.containsKey(domain)
                    ? domain
                    : mostCommon(registered).orElseThrow();
        }
        return domain.isEmpty() ? mostCommon(domains(gpus, any -> true)).orElse("") : domain;
    }

    private static boolean isRegistered(GpuFabric fabric) {
        return fabric.state() == FabricState.HEALTHY || fabric.state() == FabricState.DEGRADED;
    }

    private static Map<String, Long> domains(List<DeviceReading> gpus, Predicate<GpuFabric> counts) {
        return gpus.stream()
                .map(DeviceReading::fabric)
                .filter(fabric -> counts.test(fabric) && !fabric.domain().isEmpty())
                .collect(Collectors.groupingBy(GpuFabric::domain, TreeMap::new, Collectors.counting()));
    }

    private static Optional<String> mostCommon(Map<String, Long> counts) {
        return counts.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    /** Returns its domain as a part of a node's spec. */
    public List<Domain> domains() {
        return domain.isEmpty()
                ? List.of()
                : List.of(Domain.newBuilder()
                        .setLevel(Supernodes.NVLINK)
                        .setName(domain)
                        .build());
    }

    /** Returns why the tray takes no GPU task, beginning with the name of its state, or an empty text if it does. */
    public String problem() {
        return state.takesTasks() ? "" : state.key() + ": " + detail;
    }
}
