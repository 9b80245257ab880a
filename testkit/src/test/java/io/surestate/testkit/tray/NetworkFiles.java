package io.surestate.testkit.tray;

import io.surestate.testkit.tray.Tray.Adapter;
import io.surestate.testkit.tray.Tray.Function;
import io.surestate.testkit.tray.Tray.Interface;
import io.surestate.testkit.tray.Tray.Port;
import java.io.IOException;

/** Writes what {@code /sys} and {@code /dev} show of a tray's network cards. Not thread-safe. */
final class NetworkFiles {
    private static final String PCI = "sys/devices/pci/";

    private final FileTree files;
    private int verbsDevices;

    NetworkFiles(FileTree files) {
        this.files = files;
    }

    void write(Tray tray) throws IOException {
        files.write("sys/class/net/lo/mtu", 65_536);
        files.write("sys/class/net/cilium_host/speed", 10_000);
        files.device("dev/infiniband/rdma_cm");
        for (Function function : tray.network()) {
            String device = PCI + function.address();
            files.write(device + "/numa_node", function.numaNode());
            files.write(device + "/device", function.deviceId());
            files.link("sys/bus/pci/devices/" + function.address(), device);
            if (!function.parent().isEmpty()) {
                files.link(device + "/physfn", PCI + function.parent());
            }
            for (Interface link : function.interfaces()) {
                write(device, link);
            }
            for (Adapter adapter : function.adapters()) {
                write(device, adapter);
            }
        }
    }

    private void write(String device, Interface link) throws IOException {
        String directory = "sys/class/net/" + link.name();
        files.link(directory + "/device", device);
        if (link.gigabits() > 0) {
            files.write(directory + "/speed", link.gigabits() * 1_000);
        } else {
            files.unreadable(directory + "/speed");
        }
        if (!link.portName().isEmpty()) {
            files.write(directory + "/phys_port_name", link.portName());
        }
    }

    private void write(String device, Adapter adapter) throws IOException {
        String directory = device + "/infiniband/" + adapter.name();
        files.link(directory + "/device", device);
        files.link("sys/class/infiniband/" + adapter.name(), directory);
        for (int i = 0; i < adapter.ports().size(); i++) {
            Port port = adapter.ports().get(i);
            String at = directory + "/ports/" + (i + 1);
            files.write(at + "/state", port.active() ? "4: ACTIVE" : "1: DOWN");
            files.write(at + "/phys_state", port.active() ? "5: LinkUp" : "3: Disabled");
            files.write(at + "/rate", port.rate());
            files.write(at + "/link_layer", port.linkLayer());
            files.write(at + "/cap_mask", port.capabilities());
        }
        if (adapter.verbs()) {
            String verbs = "uverbs" + verbsDevices++;
            files.write("sys/class/infiniband_verbs/" + verbs + "/ibdev", adapter.name());
            files.link("sys/class/infiniband_verbs/" + verbs + "/device", device);
            files.device("dev/infiniband/" + verbs);
        }
    }
}
