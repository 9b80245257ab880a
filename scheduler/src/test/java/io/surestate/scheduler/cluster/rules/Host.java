package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.DataSetRoom;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.Collection;
import java.util.stream.IntStream;

/**
 * A node of a scenario. Sets of nodes are masks with one {@link #bit} for each.
 *
 * @param part is the independent part of the cluster that has it
 * @param pool may be empty
 */
record Host(int number, int rack, String model, int gpus, int part, String pool, Equipment equipment) {
    static final int CORES = 8;
    static final long GIGABIT = 1_000_000_000;
    static final String NIC = "ib0";

    /**
     * What the {@link Extra}s add to a node.
     *
     * @param gigabits is the speed of its one NIC, or 0
     * @param channels counts the IMEX channels of its rack, or is 0 if that is no NVLink domain
     */
    record Equipment(int gigabits, int channels, boolean hasData, boolean lacksRoom) {
        @Override
        public String toString() {
            return (gigabits == 0 ? "" : " " + gigabits + "G")
                    + (channels == 0 ? "" : " " + channels + "ch")
                    + (hasData ? " data" : "")
                    + (lacksRoom ? " no cache" : "");
        }
    }

    static int gigabits(TaskGroup group) {
        return (int) (group.getResources().getNetworkBitsPerSecond() / GIGABIT);
    }

    static int number(String name) {
        return name.charAt(1) - '0';
    }

    static int mask(Collection<String> names) {
        int mask = 0;
        for (String name : names) {
            mask |= 1 << number(name);
        }
        return mask;
    }

    static String names(int mask) {
        return IntStream.range(0, Integer.SIZE)
                .filter(number -> (mask >> number & 1) != 0)
                .mapToObj(number -> "n" + number)
                .toList()
                .toString();
    }

    String name() {
        return "n" + number;
    }

    int bit() {
        return 1 << number;
    }

    /** Returns whether the empty node could hold the task. */
    boolean holds(Amounts task) {
        return task.gpus() <= gpus && task.cores() <= CORES && (model.equals("a") ? task.onB() : task.onA()) == 0;
    }

    boolean hasRoomFor(TaskGroup group) {
        return !equipment.lacksRoom || group.getDataSetsCount() == 0;
    }

    NodeConditionList conditions() {
        NodeConditionList.Builder conditions = NodeConditionList.newBuilder();
        return (equipment.lacksRoom ? conditions.setDataSetRoom(DataSetRoom.getDefaultInstance()) : conditions).build();
    }

    NodeSpec spec() {
        NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(64L << 30);
        spec.addNumaBuilder().addAllCoreIds(IntStream.range(0, CORES).boxed().toList());
        spec.addDomainsBuilder().setLevel("rack").setName("r" + rack);
        if (equipment.channels > 0) {
            spec.setImexChannels(equipment.channels)
                    .addDomainsBuilder()
                    .setLevel("nvlink")
                    .setName("l" + rack);
        }
        if (equipment.gigabits > 0) {
            spec.addNicsBuilder().setName(NIC).setBitsPerSecond(equipment.gigabits * GIGABIT);
        }
        for (int ordinal = 0; ordinal < gpus; ordinal++) {
            spec.addDevicesBuilder()
                    .setOrdinal(ordinal)
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setModel(model)
                    .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
        }
        return spec.build();
    }
}
