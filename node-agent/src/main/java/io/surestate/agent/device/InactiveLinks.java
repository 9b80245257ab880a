package io.surestate.agent.device;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.FabricState;
import io.surestate.manifest.hardware.GpuFabric;
import io.surestate.manifest.hardware.NvlinkStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the GPUs that lack NVLinks. Cards with bridges have inactive links by design, so a GPU is compared with what it had before, with
 * its peers if they are wired alike, and with all its links only in an NVLink domain. It is not thread-safe.
 */
public final class InactiveLinks {
    private final Map<String, Integer> mostActive = new HashMap<>();

    /**
     * Returns the readings of a node's devices, with the state that follows from their links.
     *
     * @param links has the status of each GPU by its UUID; the tool may omit inactive links, and a GPU without others
     */
    public List<DeviceReading> addTo(List<DeviceReading> readings, NodeSpec node, Map<String, NvlinkStatus> links) {
        return readings.stream().map(reading -> addTo(reading, node, links)).toList();
    }

    private DeviceReading addTo(DeviceReading reading, NodeSpec node, Map<String, NvlinkStatus> links) {
        Device gpu = node.getDevices(reading.ordinal());
        GpuFabric fabric = reading.fabric();
        NvlinkStatus status = links.getOrDefault(gpu.getHardwareId(), NvlinkStatus.NONE);
        boolean switched = fabric.state() != FabricState.NONE;
        // MIG turns off the links of a GPU, and so those of the peers that are wired directly to it.
        if (node.getDevicesList().stream()
                .anyMatch(other -> other.getParentPlusOne() > 0
                        && (!switched || other.getParentPlusOne() == gpu.getOrdinal() + 1))) {
            mostActive.remove(gpu.getHardwareId());
            return reading;
        }
        if (gpu.getParentPlusOne() > 0 || !fabric.state().takesTasks()) {
            return reading;
        }
        if (!switched && status.active() == 0 && isSuperchipWithPeers(gpu, node)) {
            return reading.with(
                    fabric.in(
                            FabricState.FAILED,
                            "has neither a fabric state nor an active NVLink; reset the GPU or reboot, and check the NVLink switches"));
        }
        int expected = mostActive.merge(gpu.getHardwareId(), status.active(), Math::max);
        if (switched || gpu.getModel().contains("SXM")) {
            expected = Math.max(expected, mostAmongPeers(gpu, node, links));
        }
        if (!fabric.domain().isEmpty()) {
            expected = Math.max(expected, status.active() + status.inactive());
        }
        return status.active() < expected ? lacking(reading, status.active(), expected) : reading;
    }

    /** Such GPUs are wired to switches or to each other, so this holds also on a first boot, when no domain is known. */
    private static boolean isSuperchipWithPeers(Device gpu, NodeSpec node) {
        return gpu.getModel().matches(".*\\bGB[23]00\\b.*")
                && node.getDevicesList().stream()
                                .filter(peer -> peer.getModel().equals(gpu.getModel()))
                                .count()
                        > 1;
    }

    private static int mostAmongPeers(Device gpu, NodeSpec node, Map<String, NvlinkStatus> links) {
        return node.getDevicesList().stream()
                .filter(peer -> peer.getModel().equals(gpu.getModel()))
                .mapToInt(peer -> links.getOrDefault(peer.getHardwareId(), NvlinkStatus.NONE)
                        .active())
                .max()
                .orElse(0);
    }

    /** A fabric that reports its health routes around lost links, and a GPU without a switch can use PCIe. */
    private static DeviceReading lacking(DeviceReading reading, int active, int expected) {
        GpuFabric fabric = reading.fabric();
        String detail =
                active == 0 ? "has no active NVLink" : "has only " + active + " of its " + expected + " NVLinks";
        return reading.with(
                fabric.state() == FabricState.NONE || (fabric.rated() && active > 0)
                        ? fabric.lacking("it " + detail)
                        : fabric.in(FabricState.FAILED, detail + "; reset the GPU, or check the NVLink switches"));
    }
}
