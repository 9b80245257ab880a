package io.surestate.agent.discovery;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the compute partitions of AMD GPUs, which are no PCI devices. The driver has a topology node for each, in their
 * order, at the location of the GPU. Source: the kernel's {@code kfd_topology.c}.
 */
final class KfdTopology {
    /** Bus and device. Depending on the kernel, the bits below or above them hold the number of the partition. */
    private static final long SLOT_MASK = 0xfff8;

    private KfdTopology() {}

    /** The name of the render node of the partition whose number stands as the function in this PCI address. */
    static Optional<String> renderNode(Path sysfs, String address) {
        if (!SysfsFiles.isPciAddress(address)) {
            return Optional.empty();
        }
        String[] parts = address.split("[:.]", -1);
        long domain = Long.parseLong(parts[0], 16);
        long slot = Long.parseLong(parts[1], 16) << 8 | Long.parseLong(parts[2], 16) << 3;
        return SysfsFiles.list(sysfs.resolve("class/kfd/kfd/topology/nodes")).stream()
                // Shorter names first puts the numbers in order.
                .sorted(Comparator.comparingInt(node -> node.toString().length()))
                .map(node -> SysfsFiles.text(node.resolve("properties")))
                .filter(node ->
                        property(node, "domain") == domain && (property(node, "location_id") & SLOT_MASK) == slot)
                .map(node -> property(node, "drm_render_minor"))
                .filter(minor -> minor > 0)
                .skip(Long.parseLong(parts[3], 16))
                .findFirst()
                .map(minor -> "renderD" + minor);
    }

    private static long property(String properties, String name) {
        Matcher line = Pattern.compile("(?m)^" + name + " (\\d{1,18})$").matcher(properties);
        return line.find() ? Long.parseLong(line.group(1)) : 0;
    }
}
