package io.surestate.agent.discovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads sysfs attributes; a missing or unreadable one is unknown. Stateless. */
public final class SysfsFiles {
    private SysfsFiles() {}

    /** The NUMA node of a PCI device, -1 = unknown. */
    static int numaOfPci(Path sysfs, String address) {
        return isPciAddress(address)
                ? (int) number(sysfs.resolve("bus/pci/devices/" + address + "/numa_node"), -1)
                : -1;
    }

    /** As {@code 0000:3b:00.0}. */
    static boolean isPciAddress(String text) {
        return text.matches("[0-9a-f]{4}:[0-9a-f]{2}:[0-9a-f]{2}\\.[0-9a-f]");
    }

    public static String text(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException unknown) {
            return "";
        }
    }

    /** The attribute as a number. */
    public static long number(Path file, long unknown) {
        String text = text(file);
        return text.matches("-?[0-9]{1,18}") ? Long.parseLong(text) : unknown;
    }

    /** In the order of their names. */
    public static List<Path> list(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> found = Files.list(directory)) {
            return found.sorted().toList();
        } catch (IOException unknown) {
            return List.of();
        }
    }

    /** Follows all links, or returns nothing if the target does not exist. */
    public static Optional<Path> real(Path link) {
        try {
            return Optional.of(link.toRealPath());
        } catch (IOException notThere) {
            return Optional.empty();
        }
    }

    /** A device's PCI address, as {@code 0000:3b:00.0}; empty if not on PCI. */
    static String pciAddress(Path device) {
        return real(device)
                .map(path -> String.valueOf(path.getFileName()))
                .filter(SysfsFiles::isPciAddress)
                .orElse("");
    }
}
