package io.surestate.manifest.hardware;

import io.surestate.api.v1.Device;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells the compute partitions of an AMD GPU apart. The tools list each as a GPU in the same PCI slot, usually with its
 * number as the function, and often with the serial of the whole GPU or without serial and model.
 */
final class AmdPartitions {
    private static final int FUNCTIONS = 8;

    private AmdPartitions() {}

    /** Gives each partition an address and a hardware id of its own, and the model of the first. */
    static void distinguish(List<Device.Builder> gpus) {
        Map<String, List<Device.Builder>> slots = new LinkedHashMap<>();
        for (Device.Builder gpu : gpus) {
            String address = gpu.getPciAddress();
            if (address.matches(".+\\.[0-7]")) {
                slots.computeIfAbsent(address.substring(0, address.length() - 1), first -> new ArrayList<>())
                        .add(gpu);
            }
        }
        slots.forEach((slot, partitions) -> {
            if (partitions.size() > 1 && partitions.size() <= FUNCTIONS) {
                distinguish(slot, partitions);
            }
        });
    }

    private static void distinguish(String slot, List<Device.Builder> partitions) {
        Device first = partitions.get(0).build();
        boolean ownAddresses = partitions.stream()
                        .map(Device.Builder::getPciAddress)
                        .distinct()
                        .count()
                == partitions.size();
        boolean ownSerials = partitions.stream()
                        .map(Device.Builder::getHardwareId)
                        .filter(AmdPartitions::isSerial)
                        .distinct()
                        .count()
                == partitions.size();
        for (int number = 0; number < partitions.size(); number++) {
            Device.Builder partition = partitions.get(number);
            String id = partition.getHardwareId();
            if (!ownAddresses) {
                partition.setPciAddress(slot + number);
            }
            if (!ownSerials && !id.isEmpty()) {
                partition.setHardwareId((isSerial(id) ? id + "@" : "") + partition.getPciAddress());
            }
            if (partition.getModel().isEmpty()) {
                partition.setModel(first.getModel());
            }
        }
    }

    private static boolean isSerial(String id) {
        return id.startsWith("0x");
    }
}
