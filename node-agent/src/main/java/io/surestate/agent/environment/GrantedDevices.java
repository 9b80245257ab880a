package io.surestate.agent.environment;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.DeviceSharing;
import io.surestate.api.v1.NodeSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Which of a node's devices a task may see. Immutable.
 *
 * @param devices that it holds, in the order of their slots
 * @param visible that the vendors' runtimes list, in their order
 * @param files what is opened to use them
 * @param deniedFiles what is opened to use the node's others
 * @param ofNode has all devices of the node
 * @param chipConfinement applies to Ascend's chips, whose driver has rules of its own
 */
public record GrantedDevices(
        List<Device> devices,
        List<Device> visible,
        NavigableSet<String> files,
        NavigableSet<String> deniedFiles,
        List<Device> ofNode,
        Confinement confinement,
        Confinement chipConfinement) {
    public static GrantedDevices of(Claim claim, NodeSpec node) {
        Set<Integer> held =
                claim.getDevicesList().stream().map(DeviceShare::getOrdinal).collect(Collectors.toSet());
        List<Device> devices = new ArrayList<>();
        NavigableSet<String> files = new TreeSet<>();
        NavigableSet<String> denied = new TreeSet<>();
        List<Device> ofNode = VisibleDevices.inSlotOrder(node.getDevicesList());
        for (Device device : ofNode) {
            boolean granted = held.contains(device.getOrdinal());
            (granted ? files : denied).addAll(device.getFilesList());
            if (granted) {
                devices.add(device);
            }
        }
        denied.removeAll(files);
        return new GrantedDevices(
                List.copyOf(devices),
                List.copyOf(devices),
                Collections.unmodifiableNavigableSet(files),
                Collections.unmodifiableNavigableSet(denied),
                ofNode,
                Confinement.NONE,
                Confinement.NONE);
    }

    /**
     * Adds the files of the peers' devices. Transfers between GPUs fail where a cgroup denies the other GPU
     * (https://github.com/open-mpi/ompi/issues/11949, https://github.com/NVIDIA/nccl/issues/1066), but from CUDA 10.1 on it need not be
     * in CUDA_VISIBLE_DEVICES (NCCL, src/transport/p2p.cc, p2pCanConnect).
     */
    public GrantedDevices sharedWithPeers(DesiredTask task) {
        List<Device> shared = task.getDevicePeersList().stream()
                .flatMap(peer ->
                        ofNode.stream().filter(device -> peer.getOrdinalsList().contains(device.getOrdinal())))
                .toList();
        if (shared.isEmpty()) {
            return this;
        }
        boolean all = task.getGroup().getDeviceSharing() == DeviceSharing.DEVICE_SHARING_ALL;
        return new GrantedDevices(
                        devices, all ? shared : devices, files, deniedFiles, ofNode, confinement, chipConfinement)
                .withFiles(
                        shared.stream()
                                .flatMap(device -> device.getFilesList().stream())
                                .toList(),
                        List.of());
    }

    /** Grants more files, and denies the others unless they are granted. */
    GrantedDevices withFiles(Collection<String> granted, Collection<String> others) {
        NavigableSet<String> allowed = new TreeSet<>(files);
        allowed.addAll(granted);
        NavigableSet<String> denied = new TreeSet<>(deniedFiles);
        denied.addAll(others);
        denied.removeAll(allowed);
        return new GrantedDevices(
                devices,
                visible,
                Collections.unmodifiableNavigableSet(allowed),
                Collections.unmodifiableNavigableSet(denied),
                ofNode,
                confinement,
                chipConfinement);
    }

    /** Grants one of these alternatives, and denies the others even if they were granted. */
    public GrantedDevices withOnly(String granted, Collection<String> alternatives) {
        NavigableSet<String> kept = new TreeSet<>(files);
        kept.removeAll(Set.copyOf(alternatives));
        return new GrantedDevices(devices, visible, kept, deniedFiles, ofNode, confinement, chipConfinement)
                .withFiles(List.of(granted), alternatives);
    }

    public GrantedDevices confinedBy(Confinement means) {
        return new GrantedDevices(devices, visible, files, deniedFiles, ofNode, means, means);
    }

    public GrantedDevices withChipsConfinedBy(Confinement means) {
        return new GrantedDevices(devices, visible, files, deniedFiles, ofNode, confinement, means);
    }

    /** Takes back those of the peers' chips that only one mount namespace can open. */
    public GrantedDevices withoutExclusiveChipsOfPeers() {
        List<Device> others = ofNode.stream()
                .filter(device -> AscendChips.isExclusive(device) && !devices.contains(device))
                .toList();
        NavigableSet<String> kept = new TreeSet<>(files);
        AscendChips.files(others).forEach(kept::remove);
        List<Device> seen =
                visible.stream().filter(device -> !others.contains(device)).toList();
        return new GrantedDevices(devices, seen, kept, deniedFiles, ofNode, confinement, chipConfinement)
                .withFiles(AscendChips.files(devices), AscendChips.files(others));
    }

    Set<String> vendors() {
        return ofNode.stream().map(Device::getVendor).collect(Collectors.toSet());
    }

    /** Lists the ordinals of the devices that the task holds, in the order of the vendors' variables. */
    public String ordinals() {
        return devices.stream()
                .map(device -> Integer.toString(device.getOrdinal()))
                .collect(Collectors.joining(","));
    }

    /** What the vendors' libraries read to see these devices only. */
    public Map<String, String> environment() {
        Map<String, String> all = DeviceVariables.of(this);
        all.putAll(VisibleDevices.environment(this));
        return all;
    }
}
