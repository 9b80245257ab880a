package io.surestate.cli.node;

import io.surestate.api.DeviceCondition;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceKindUsage;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.Oversubscription;
import io.surestate.command.output.Sizes;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.dialect.EnumNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Formats node fields for display. */
final class NodeText {
    private static final double BITS_PER_GIGABIT = 1e9;

    private NodeText() {}

    static String state(Node node) {
        return EnumNames.shortName(node.getStatus().getState().getValueDescriptor());
    }

    /** Formats the state and conditions: {@code READY,OVERSUBSCRIBED}. */
    static String condition(Node node) {
        NodeStatus status = node.getStatus();
        return state(node)
                + (status.hasCordon() ? status.getCordon().getDrain() ? ",DRAINING" : ",CORDONED" : "")
                + (status.getHealth().getFailuresCount() == 0 ? "" : ",UNHEALTHY")
                + (status.getHealth().getRepairId() == 0 ? "" : ",REPAIRING")
                + (status.getFencedMillis() == 0 ? "" : ",FENCED")
                + (status.getOversubscribedCount() == 0 ? "" : ",OVERSUBSCRIBED")
                + (status.getQuarantinedCount() == 0 ? "" : ",QUARANTINED:" + status.getQuarantinedCount())
                + (status.getConditionsCount() == 0 ? "" : ",CONDITIONS:" + status.getConditionsCount());
    }

    /** {@code device 2: 1 held of 0}. */
    static String oversubscribed(Oversubscription over) {
        return over.getWhat() + ": " + amount(over, over.getHeld()) + " held of " + amount(over, over.getCapacity());
    }

    private static String amount(Oversubscription over, long amount) {
        String what = over.getWhat();
        if (what.equals("memory")) {
            return Sizes.about(amount);
        }
        boolean bandwidth = what.startsWith("nic ") || what.startsWith("link ");
        return bandwidth ? amount + " bit/s" : Quantity.formatMilli(amount);
    }

    /** Formats the topology domains, such as {@code rack=r7, tray=t3}; empty if there are none. */
    static String location(Node node, ShortNames names) {
        return String.join(
                ", ",
                node.getSpec().getDomainsList().stream()
                        .map(domain -> domain.getLevel() + "=" + names.in(domain.getName()))
                        .toList());
    }

    /** Counts the free devices that no condition keeps tasks from. */
    static int usableDevices(Node node, NodeUsage usage) {
        List<DeviceCondition> conditions = DeviceCondition.of(node.getStatus());
        Predicate<DeviceKind> isBlocked = kind -> conditions.stream().anyMatch(one -> one.blocks(kind, false));
        if (usage.getDeviceKindsCount() == 0) {
            return node.getSpec().getDevicesList().stream().map(Device::getKind).anyMatch(isBlocked)
                    ? 0
                    : usage.getDevicesFree();
        }
        return usage.getDeviceKindsList().stream()
                .filter(kind -> !isBlocked.test(kind.getKind()))
                .mapToInt(DeviceKindUsage::getFree)
                .sum();
    }

    /** {@code pool=training, rack=r7}. */
    static String labels(Node node) {
        return node.getSpec().getLabelsList().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(", "));
    }

    /** Empty = none or unknown. */
    static String rate(long bitsPerSecond) {
        return bitsPerSecond == 0 ? "" : String.format(Locale.ROOT, "%.1f Gbit/s", bitsPerSecond / BITS_PER_GIGABIT);
    }

    static String cores(long millicores) {
        return Quantity.formatMilli(millicores);
    }

    /** {@code 0-3,8}. */
    static String ranges(List<Integer> ascending) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < ascending.size(); i++) {
            int first = ascending.get(i);
            while (i + 1 < ascending.size() && ascending.get(i + 1) == ascending.get(i) + 1) {
                i++;
            }
            out.append(out.length() == 0 ? "" : ",").append(first);
            if (ascending.get(i) > first) {
                out.append('-').append(ascending.get(i));
            }
        }
        return out.toString();
    }

    /** Devices of one kind and model in one line each: {@code 8 x GPU NVIDIA H100 80Gi (0-7)}. */
    static List<String> devices(List<Device> devices) {
        Map<String, List<Integer>> ordinals = new LinkedHashMap<>();
        for (Device device : devices) {
            String what = EnumNames.shortName(device.getKind().getValueDescriptor())
                    + vendor(device)
                    + (device.getModel().isEmpty() ? "" : " " + device.getModel())
                    + (device.getPartition().isEmpty() ? "" : " " + device.getPartition())
                    + (device.getMemoryBytes() == 0 ? "" : " " + Sizes.about(device.getMemoryBytes()))
                    + capabilities(device.getCapabilitiesList())
                    + (device.getNumaNode() > 0 ? " numa " + device.getNumaNode() : "");
            ordinals.computeIfAbsent(what, key -> new ArrayList<>()).add(device.getOrdinal());
        }
        return ordinals.entrySet().stream()
                .map(entry -> entry.getValue().size() + " x " + entry.getKey() + " (" + ranges(entry.getValue()) + ")")
                .toList();
    }

    /** Returns nothing if the vendor is unknown, or the model begins with it. */
    private static String vendor(Device device) {
        String vendor = device.getVendor();
        return device.getModel().regionMatches(true, 0, vendor, 0, vendor.length()) ? "" : " " + vendor;
    }

    /** Such as {@code " [crypto, overlay]"}; empty for none. */
    static String capabilities(List<String> names) {
        return names.isEmpty() ? "" : " [" + String.join(", ", names) + "]";
    }
}
