package io.surestate.agent.discovery;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Tells the RDMA devices that carry a task's traffic from those that only manage a card. Stateless. */
public final class SysfsRdma {
    private SysfsRdma() {}

    /**
     * Says whether a device, such as {@code smi0} on InfiniBand XDR, manages the planes of another's port. It shares that one's PCI
     * function, and has no verbs device.
     */
    public static boolean managesPlanes(Path sysfs, Path adapter) {
        Optional<Path> function = SysfsFiles.real(adapter.resolve("device"));
        List<String> withVerbs = SysfsFiles.list(sysfs.resolve("class/infiniband_verbs")).stream()
                .filter(verbs -> function.isPresent() && function.equals(SysfsFiles.real(verbs.resolve("device"))))
                .map(verbs -> SysfsFiles.text(verbs.resolve("ibdev")))
                .filter(name -> !name.isEmpty())
                .toList();
        return !withVerbs.isEmpty() && !withVerbs.contains(String.valueOf(adapter.getFileName()));
    }

    /** Says whether a task can send RDMA traffic through a device. */
    static boolean carriesRdma(Path sysfs, Path adapter) {
        List<Path> ports = SysfsFiles.list(adapter.resolve("ports"));
        return !managesPlanes(sysfs, adapter)
                && (ports.isEmpty() || !ports.stream().allMatch(SysfsRdma::isRepresentor));
    }

    /** The ports of a card in switchdev mode have no capability, because only its virtual functions speak RoCE. */
    public static boolean isRepresentor(Path port) {
        return SysfsFiles.text(port.resolve("link_layer")).equals("Ethernet")
                && SysfsFiles.text(port.resolve("cap_mask")).equals("0x00000000");
    }
}
