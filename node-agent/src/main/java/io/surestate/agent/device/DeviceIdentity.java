package io.surestate.agent.device;

import io.surestate.api.v1.Device;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Recognizes listed devices as known ones when a tool reports them incompletely or spells their ids differently. Immutable.
 *
 * @param known what the source found before, under the ledger's numbers
 */
record DeviceIdentity(String source, List<Device> known) {
    /** The key under which the device's number is stored. */
    String key(Device listed, DeviceSource.Found found) {
        return source + "/"
                + found.stableIds()
                        .getOrDefault(listed.getOrdinal(), identified(listed).getHardwareId());
    }

    /** A device keeps its number when it first reports its id, or reports it with other padding, or with or without its address. */
    Ordinals carryOver(DeviceSource.Found found, Ordinals ordinals) {
        Ordinals carried = ordinals;
        Set<String> ids = found.part().getDevicesList().stream()
                .map(Device::getHardwareId)
                .collect(Collectors.toSet());
        for (Device listed : found.part().getDevicesList()) {
            Optional<String> before = atAddressOf(listed)
                    .map(Device::getHardwareId)
                    .filter(id -> !ids.contains(id))
                    .filter(id ->
                            isPlaceholder(id, listed) || normalized(id).equals(normalized(listed.getHardwareId())));
            if (before.isPresent()) {
                carried = carried.renamed(source + "/" + before.get(), key(listed, found));
            }
        }
        return carried;
    }

    /** With what was known of it in place of what the tool could not report. */
    Device completed(Device listed, int ordinal, DeviceSource.Found found) {
        Optional<Device> before =
                known.stream().filter(device -> device.getOrdinal() == ordinal).findFirst();
        if (isUnreadable(listed, found)) {
            return before.map(device -> device.getFilesCount() > 0
                            ? device
                            : device.toBuilder()
                                    .addAllFiles(listed.getFilesList())
                                    .build())
                    .orElseGet(() -> identified(listed));
        }
        boolean unnamed = listed.getHardwareId().equals(found.stableIds().get(listed.getOrdinal()));
        return before.filter(device -> unnamed && device.getMemoryBytes() == listed.getMemoryBytes())
                .map(device -> listed.toBuilder()
                        .setHardwareId(device.getHardwareId())
                        .setPartition(device.getPartition())
                        .build())
                .orElseGet(() -> identified(listed));
    }

    /** Readers report a PCI device that they cannot describe as faulty and without memory. */
    static boolean isUnreadable(Device listed, DeviceSource.Found found) {
        return listed.getMemoryBytes() == 0
                && !listed.getPciAddress().isEmpty()
                && found.readings().stream()
                        .anyMatch(reading -> reading.ordinal() == listed.getOrdinal()
                                && !reading.fault().isEmpty());
    }

    /** A device without an id is the one that was at its address, or is known by its address. */
    private Device identified(Device listed) {
        String id = listed.getHardwareId();
        if (!isPlaceholder(id, listed)) {
            return listed;
        }
        if (id.isEmpty()) {
            id = listed.getPciAddress().isEmpty() ? "device-" + listed.getOrdinal() : listed.getPciAddress();
        }
        return listed.toBuilder()
                .setHardwareId(atAddressOf(listed).map(Device::getHardwareId).orElse(id))
                .build();
    }

    /** What tools and readers give instead of an id. Taken for a new device, it would be allocated beside the old one. */
    private static boolean isPlaceholder(String id, Device device) {
        return id.equals(device.getPciAddress()) || id.matches("(?i)|0x0*|n/a|none|null|unknown");
    }

    private Optional<Device> atAddressOf(Device listed) {
        if (listed.getParentPlusOne() > 0 || listed.getPciAddress().isEmpty()) {
            return Optional.empty();
        }
        return known.stream()
                .filter(device -> device.getParentPlusOne() == 0)
                .filter(device -> device.getPciAddress().equals(listed.getPciAddress()))
                .findFirst();
    }

    private static String normalized(String id) {
        return id.toLowerCase(Locale.ROOT).replaceFirst("^0x0*(\\p{XDigit}*)(@.*)?$", "0x$1");
    }
}
