package io.surestate.agent.device;

import io.surestate.api.Names;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Link;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.TrayFabric;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The devices of one source over time, under numbers that stay theirs. A device that is no longer listed stays known as
 * unhealthy; a partition that is no longer listed beside its device is gone. Immutable.
 *
 * @param part everything that is known, ascending by ordinal, with health
 * @param faults the fault of each unhealthy device, by ordinal
 * @param readings of devices that are there, ascending by ordinal
 */
record DeviceInventory(NodeSpec part, Map<Integer, String> faults, List<DeviceReading> readings) {
    static final DeviceInventory NONE = new DeviceInventory(NodeSpec.getDefaultInstance(), Map.of(), List.of());

    DeviceInventory {
        faults = Map.copyOf(faults);
        readings = List.copyOf(readings);
    }

    /** From disk, which keeps health but not its reasons. */
    static DeviceInventory remembered(NodeSpec part) {
        Map<Integer, String> faults = part.getDevicesList().stream()
                .filter(device -> device.getHealth() == DeviceHealth.DEVICE_HEALTH_UNHEALTHY)
                .collect(Collectors.toMap(
                        Device::getOrdinal, device -> "unhealthy before the agent restarted", (a, b) -> a));
        return new DeviceInventory(part, faults, List.of());
    }

    /** Returns an inventory without devices. */
    static DeviceInventory inDomains(List<Domain> domains) {
        return remembered(NodeSpec.newBuilder().addAllDomains(domains).build());
    }

    /** Without the devices at whose PCI address nothing is listed. */
    DeviceInventory stillListed(NodeSpec listed) {
        Set<String> addresses = listed.getDevicesList().stream()
                .map(Device::getPciAddress)
                .filter(address -> !address.isEmpty())
                .collect(Collectors.toSet());
        List<Device> devices = part.getDevicesList().stream()
                .filter(device -> addresses.contains(device.getPciAddress()))
                .toList();
        return remembered(part.toBuilder().clearDevices().addAllDevices(devices).build());
    }

    /** The same devices, when their readings are outdated. */
    DeviceInventory withoutTelemetry() {
        return new DeviceInventory(part, faults, List.of());
    }

    /** After a failed listing: the same devices without telemetry, unhealthy where a fault names their PCI address. */
    DeviceInventory withFaults(Map<String, String> byAddress) {
        NodeSpec.Builder spec = part.toBuilder();
        Map<Integer, String> reasons = new HashMap<>(faults);
        for (Device.Builder device : spec.getDevicesBuilderList()) {
            String fault = byAddress.get(device.getPciAddress());
            if (fault != null) {
                device.setHealth(DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
                reasons.put(device.getOrdinal(), fault);
            }
        }
        return new DeviceInventory(spec.build(), reasons, List.of());
    }

    /** The updated inventory, and the ordinals to persist before it is reported. */
    record Step(DeviceInventory inventory, Ordinals ordinals) {}

    /**
     * Merges what a source found.
     *
     * @param elsewhere keys of other sources' devices, whose numbers stay theirs
     * @throws IllegalArgumentException two devices cannot be distinguished, or there are too many
     */
    Step after(String source, DeviceSource.Found found, Ordinals ordinals, Set<String> elsewhere) {
        List<Device> listed = found.part().getDevicesList();
        DeviceIdentity identity = new DeviceIdentity(source, part.getDevicesList());
        Map<Integer, String> keys = keys(identity, found);
        Set<String> kept = new HashSet<>(elsewhere);
        kept.addAll(ordinals.keysOf(part.getDevicesList()));
        List<String> wholeFirst = listed.stream()
                .sorted(Comparator.comparing(device -> device.getParentPlusOne() > 0))
                .map(device -> keys.getOrDefault(device.getOrdinal(), ""))
                .toList();
        Ordinals numbered = identity.carryOver(found, ordinals)
                .with(wholeFirst, kept)
                .orElseThrow(() -> new IllegalArgumentException(Names.message(
                        "devices",
                        Integer.toString(listed.size()),
                        "as many as there are numbers for devices of a node")));
        Map<Integer, Integer> numbers = new HashMap<>();
        keys.forEach((local, key) -> numbers.put(local, numbered.of(key).orElseThrow()));
        return new Step(numbered(identity, found, numbers), numbered);
    }

    private static Map<Integer, String> keys(DeviceIdentity identity, DeviceSource.Found found) {
        Map<Integer, String> keys = new LinkedHashMap<>();
        Set<String> seen = new HashSet<>();
        for (Device device : found.part().getDevicesList()) {
            String key = identity.key(device, found);
            if (!seen.add(key)) {
                throw new IllegalArgumentException("devices: two with the hardware id " + device.getHardwareId()
                        + " at " + device.getPciAddress() + " (expected: each once)");
            }
            keys.put(device.getOrdinal(), key);
        }
        return keys;
    }

    private DeviceInventory numbered(DeviceIdentity identity, DeviceSource.Found found, Map<Integer, Integer> numbers) {
        TreeMap<Integer, Device> devices = new TreeMap<>();
        Map<Integer, String> reasons = new TreeMap<>();
        Map<Integer, DeviceReading> fresh = new HashMap<>();
        found.readings().forEach(reading -> fresh.put(reading.ordinal(), reading));
        List<DeviceReading> reported = new ArrayList<>();
        Set<Integer> readable = new HashSet<>();
        for (Device device : found.part().getDevicesList()) {
            int ordinal = number(numbers, device.getOrdinal());
            if (!DeviceIdentity.isUnreadable(device, found)) {
                readable.add(ordinal);
            }
            Device.Builder known =
                    identity.completed(device, ordinal, found).toBuilder().setOrdinal(ordinal);
            if (device.getParentPlusOne() > 0) {
                known.setParentPlusOne(number(numbers, device.getParentPlusOne() - 1) + 1);
            }
            devices.put(ordinal, known.build());
            Optional.ofNullable(fresh.get(device.getOrdinal())).ifPresent(reading -> {
                reported.add(reading.numbered(ordinal));
                if (!reading.fault().isEmpty()) {
                    reasons.put(ordinal, reading.fault());
                }
            });
        }
        missing(identity.source(), devices, readable, reasons);
        devices.replaceAll((ordinal, device) -> device.toBuilder()
                .setHealth(
                        reasons.containsKey(ordinal)
                                ? DeviceHealth.DEVICE_HEALTH_UNHEALTHY
                                : DeviceHealth.DEVICE_HEALTH_HEALTHY)
                .build());
        reported.sort(Comparator.comparingInt(DeviceReading::ordinal));
        return new DeviceInventory(
                part(found, numbers, devices.values(), readable.size() < devices.size()), reasons, reported);
    }

    private static int number(Map<Integer, Integer> numbers, int local) {
        return Optional.ofNullable(numbers.get(local))
                .orElseThrow(() -> new IllegalArgumentException(
                        Names.message("ordinal", Integer.toString(local), "that of a listed device")));
    }

    /** Known devices that are no longer listed, unless repartitioned or replaced. */
    private void missing(
            String source, Map<Integer, Device> there, Set<Integer> readable, Map<Integer, String> reasons) {
        Set<String> addresses = new HashSet<>();
        there.values().forEach(device -> addresses.add(device.getPciAddress()));
        Set<Integer> listed = Set.copyOf(there.keySet());
        List<Device> wholeFirst = part.getDevicesList().stream()
                .filter(known -> !listed.contains(known.getOrdinal()))
                .sorted(Comparator.comparing(device -> device.getParentPlusOne() > 0))
                .toList();
        for (Device known : wholeFirst) {
            boolean whole = known.getParentPlusOne() == 0;
            boolean replaced = whole
                    ? !known.getPciAddress().isEmpty() && addresses.contains(known.getPciAddress())
                    : readable.contains(known.getParentPlusOne() - 1)
                            || !there.containsKey(known.getParentPlusOne() - 1);
            if (!replaced) {
                there.put(known.getOrdinal(), known);
                reasons.put(known.getOrdinal(), source + " no longer lists it");
            }
        }
    }

    /** A tray that takes no GPU tasks keeps its links, so that jobs which need them wait instead of being refused. */
    private NodeSpec part(
            DeviceSource.Found finding, Map<Integer, Integer> numbers, Collection<Device> devices, boolean away) {
        NodeSpec found = finding.part();
        boolean closed = !TrayFabric.of(found, finding.readings()).state().takesTasks();
        Map<List<Integer>, Link> links = new LinkedHashMap<>();
        for (Link link : found.getLinksList()) {
            Link known = link.toBuilder()
                    .setFromOrdinal(number(numbers, link.getFromOrdinal()))
                    .setToOrdinal(number(numbers, link.getToOrdinal()))
                    .build();
            links.put(pair(known), known);
        }
        if (away || closed) {
            Set<Integer> known = new HashSet<>();
            devices.forEach(device -> known.add(device.getOrdinal()));
            part.getLinksList().stream()
                    .filter(link -> known.contains(link.getFromOrdinal()) && known.contains(link.getToOrdinal()))
                    .forEach(link -> links.merge(pair(link), link, (now, before) -> closed ? before : now));
        }
        NodeSpec.Builder all =
                found.toBuilder().clearDevices().addAllDevices(devices).clearLinks();
        links.values().stream()
                .sorted(Comparator.comparingInt(Link::getFromOrdinal).thenComparingInt(Link::getToOrdinal))
                .forEach(all::addLinks);
        if (away && found.getDomainsCount() == 0) {
            all.addAllDomains(part.getDomainsList());
        }
        return all.build();
    }

    private static List<Integer> pair(Link link) {
        return List.of(
                Math.min(link.getFromOrdinal(), link.getToOrdinal()),
                Math.max(link.getFromOrdinal(), link.getToOrdinal()));
    }
}
