package io.surestate.manifest.hardware;

import io.surestate.api.limits.NodeLimits;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Parses the plain-text messages in which {@code nvidia-smi} names a faulty GPU. Sources:
 * https://github.com/NVIDIA/gpu-operator/issues/20 and https://github.com/NVIDIA/nvidia-docker/issues/1553. Holds no
 * state.
 */
public final class NvidiaWarnings {
    private static final Pattern MESSAGE =
            Pattern.compile("(infoROM is corrupted|Unable to determine the device handle).{0,30}?"
                    + "(\\p{XDigit}{4,8}:\\p{XDigit}{2}:\\p{XDigit}{2}\\.\\d)");

    private NvidiaWarnings() {}

    /** Returns whether the text says that the tool got no handle for some GPU, and so left the others out too. */
    public static boolean namesLostGpu(String text) {
        return text.contains("Unable to determine the device handle") || text.contains("Problem with GPU");
    }

    /** Reasons by PCI address, ascending. */
    public static Map<String, String> faults(String text) {
        Map<String, String> faults = new TreeMap<>();
        MESSAGE.matcher(text)
                .results()
                .limit(NodeLimits.DEVICES_PER_NODE_MAX)
                .forEach(message -> faults.put(Amounts.pciAddress(message.group(2)), message.group(1)));
        return faults;
    }
}
