package io.surestate.scheduler.capacity;

import io.surestate.api.Names;
import java.util.Arrays;
import java.util.List;

/**
 * Tracks the free thousandths of each device of a node. It keeps the devices sorted by class, free share and position,
 * so that equal ones are adjacent. Not thread-safe.
 */
final class Devices {
    private final List<DeviceClass> classes;
    private final int[] classOf;
    private final int[] ordinals;
    private final int[] numaNodes;
    private final int[] free;
    private final int[] order;
    private final int[] held = new int[Demand.COUNT];
    private long freeMilli;

    /** Takes arrays in ascending order of ordinals, and does not copy them. An unknown NUMA node is -1. */
    Devices(List<DeviceClass> classes, int[] classOf, int[] ordinals, int[] numaNodes, int[] free) {
        this.numaNodes = numaNodes;
        this.classes = List.copyOf(classes);
        this.classOf = classOf;
        this.ordinals = ordinals;
        this.free = free;
        this.order = new int[free.length];
        for (int i = 0; i < free.length; i++) {
            if (i > 0 && ordinals[i] <= ordinals[i - 1]) {
                throw new IllegalArgumentException(
                        Names.message("ordinal", Integer.toString(ordinals[i]), "ascending ordinals"));
            }
            if (free[i] < 0 || free[i] > DeviceRequirement.WHOLE_MILLI) {
                throw new IllegalArgumentException(Names.message("free", Integer.toString(free[i]), "0-1000"));
            }
            order[i] = i;
            freeMilli += free[i];
        }
        sort();
    }

    /** Sorts by insertion, since the order is nearly right after a small change. */
    private void sort() {
        for (int i = 1; i < order.length; i++) {
            int moved = order[i];
            int at = i;
            while (at > 0 && before(moved, order[at - 1])) {
                order[at] = order[at - 1];
                at--;
            }
            order[at] = moved;
        }
    }

    private boolean before(int left, int right) {
        if (classOf[left] != classOf[right]) {
            return classOf[left] < classOf[right];
        }
        return free[left] != free[right] ? free[left] < free[right] : left < right;
    }

    int count() {
        return free.length;
    }

    List<DeviceClass> classes() {
        return classes;
    }

    int classOf(int position) {
        return classOf[position];
    }

    int ordinal(int position) {
        return ordinals[position];
    }

    int position(int ordinal) {
        int position = Arrays.binarySearch(ordinals, ordinal);
        if (position < 0) {
            throw new IllegalArgumentException(
                    Names.message("device", Integer.toString(ordinal), "a device of the node"));
        }
        return position;
    }

    /** Returns whether two devices differ only in NUMA node and links. */
    boolean alike(int one, int other) {
        return classOf[one] == classOf[other] && free[one] == free[other];
    }

    int free(int position) {
        return free[position];
    }

    /** Returns the NUMA node of a device, or -1 if it is unknown. */
    int numaNode(int position) {
        return numaNodes[position];
    }

    /** Returns the position at that rank of the order by (class, free share, position). */
    int ordered(int rank) {
        return order[rank];
    }

    long freeMilli() {
        return freeMilli;
    }

    int held(Demand demand) {
        return held[demand.slot()];
    }

    void change(Fit fit, int sign) {
        for (int i = 0; i < fit.deviceCount(); i++) {
            int next = free[fit.devicePosition(i)] + sign * fit.deviceMilli(i);
            if (next < 0 || next > DeviceRequirement.WHOLE_MILLI) {
                throw new IllegalArgumentException(Names.message(
                        "device " + ordinals[fit.devicePosition(i)],
                        Integer.toString(fit.deviceMilli(i)),
                        "free stays in 0-1000"));
            }
        }
        for (int i = 0; i < fit.deviceCount(); i++) {
            free[fit.devicePosition(i)] += sign * fit.deviceMilli(i);
            freeMilli += (long) sign * fit.deviceMilli(i);
        }
        held[fit.demand().slot()] -= sign;
        if (fit.deviceCount() > 0) {
            sort();
        }
    }

    /**
     * Returns whether both have the same devices with the same free shares, in any order, and hold the same classes of
     * tasks.
     */
    boolean sameState(Devices that) {
        if (order.length != that.order.length || !classes.equals(that.classes) || !Arrays.equals(held, that.held)) {
            return false;
        }
        for (int i = 0; i < order.length; i++) {
            if (classOf[order[i]] != that.classOf[that.order[i]] || free[order[i]] != that.free[that.order[i]]) {
                return false;
            }
        }
        return true;
    }

    long stateHash(long seed) {
        long hash = seed;
        for (int position : order) {
            hash = hash * 0x9E3779B97F4A7C15L + (classOf[position] * 1001L + free[position] + 1);
        }
        return hash;
    }
}
