package io.surestate.slurm.format;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.dialect.EnumNames;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Names devices as Slurm's generic resources. Pure. */
public final class DeviceNames {

    private DeviceNames() {}

    /** Returns the kind and a word that {@code --gres} accepts: the MIG profile, or the model's first word with a digit. */
    public static String of(Device device) {
        String type = Stream.of((device.getPartition() + " " + device.getModel()).split("[^\\w.]", -1))
                .filter(word -> word.matches(".*[0-9].*"))
                .findFirst()
                .map(word -> ":" + word)
                .orElse("");
        return of(device.getKind()) + type.toLowerCase(Locale.ROOT);
    }

    public static String of(DeviceKind kind) {
        return EnumNames.shortName(kind.getValueDescriptor()).toLowerCase(Locale.ROOT);
    }

    /** A device that its node does not list any more counts as one of the node's only kind. */
    public static DeviceKind kind(NodeSpec node, int ordinal) {
        return node.getDevicesList().stream()
                .filter(device -> device.getOrdinal() == ordinal)
                .map(Device::getKind)
                .findFirst()
                .orElseGet(() -> onlyKind(node));
    }

    /** Returns the kind that all of a node's devices have, or else GPU. */
    public static DeviceKind onlyKind(NodeSpec node) {
        List<DeviceKind> kinds =
                node.getDevicesList().stream().map(Device::getKind).distinct().toList();
        return kinds.size() == 1 ? kinds.get(0) : DeviceKind.DEVICE_KIND_GPU;
    }
}
