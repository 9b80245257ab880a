package io.surestate.scheduler;

import io.surestate.api.FreeAmounts;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Link;
import io.surestate.api.v1.Nic;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.PcieSwitch;
import io.surestate.api.v1.Storage;
import io.surestate.scheduler.capacity.CoreLayout;
import io.surestate.scheduler.capacity.DeviceClass;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeRowBuilder;

/** Converts node specs into the scheduler's rows. Pure. */
public final class NodeRows {
    private NodeRows() {}

    /** Begins the row of a node. The caller adds its epoch and penalty. */
    public static NodeRowBuilder of(String name, NodeSpec spec, FreeAmounts free) {
        NodeRowBuilder row = NodeRow.builder(name).describedBy(spec).memory(spec.getMemoryBytes(), free.memoryBytes());
        row.cores(CoreLayout.of(spec.getNumaList()), free::coreMilli);
        for (Device device : spec.getDevicesList()) {
            DeviceClass type = new DeviceClass(
                    device.getKind(),
                    device.getModel(),
                    device.getVendor(),
                    device.getPartition(),
                    device.getMemoryBytes(),
                    device.getCapabilitiesList());
            row.device(device.getOrdinal(), type, device.getNumaNode(), free.deviceMilli(device.getOrdinal()));
        }
        for (Link link : spec.getLinksList()) {
            row.link(link.getFromOrdinal(), link.getToOrdinal(), link.getBitsPerSecond());
        }
        for (Nic nic : spec.getNicsList()) {
            row.nic(nic.getName(), nic.getBitsPerSecond(), free.nic(nic.getName()));
        }
        for (Storage storage : spec.getStorageList()) {
            row.storage(storage.getName(), storage.getCapacityBytes(), free.storage(storage.getName()));
        }
        for (Countable consumable : spec.getCountablesList()) {
            row.consumable(consumable.getName(), consumable.getAmount(), free.consumable(consumable.getName()));
        }
        for (PcieSwitch one : spec.getPcieSwitchesList()) {
            row.pcieSwitch(
                    spec.getDevicesList().stream()
                            .filter(device -> hangs(one, device.getPciAddress(), "device " + device.getOrdinal()))
                            .map(Device::getOrdinal)
                            .toList(),
                    spec.getNicsList().stream()
                            .filter(nic -> hangs(one, nic.getPciAddress(), "nic " + nic.getName()))
                            .map(Nic::getName)
                            .toList());
        }
        return row;
    }

    private static boolean hangs(PcieSwitch on, String address, String name) {
        return on.getMembersList().contains(address) || on.getMembersList().contains(name);
    }
}
