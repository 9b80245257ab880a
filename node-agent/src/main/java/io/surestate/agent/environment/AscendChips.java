package io.surestate.agent.environment;

import io.surestate.api.v1.Device;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Knows the device files of Ascend's chips. Pure. */
public final class AscendChips {
    /** A chip has this capability if its driver lets several mount namespaces open it. */
    public static final String SHARED = "device-share";

    static final Pattern FILE = Pattern.compile("/dev/(?:.+/)?davinci(\\d{1,9})");

    private AscendChips() {}

    /** Returns the file of each chip among these devices, in their order. */
    public static List<String> files(List<Device> devices) {
        return devices.stream().flatMap(AscendChips::files).distinct().toList();
    }

    private static Stream<String> files(Device device) {
        return device.getFilesList().stream().filter(FILE.asMatchPredicate());
    }

    /** Returns whether the device is a chip that only one mount namespace can open. */
    public static boolean isExclusive(Device device) {
        return files(device).findAny().isPresent()
                && !device.getCapabilitiesList().contains(SHARED);
    }
}
