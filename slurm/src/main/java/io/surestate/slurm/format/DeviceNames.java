package io.surestate.slurm.format;

import io.surestate.api.v1.Device;
import io.surestate.manifest.dialect.EnumNames;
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
        return (EnumNames.shortName(device.getKind().getValueDescriptor()) + type).toLowerCase(Locale.ROOT);
    }
}
