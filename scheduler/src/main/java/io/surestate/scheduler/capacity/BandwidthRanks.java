package io.surestate.scheduler.capacity;

import java.util.NavigableMap;
import java.util.TreeMap;

/** Follows which levels of {@link NodeBandwidth} a cluster has, and ranks its nodes by them. Not thread-safe. */
final class BandwidthRanks {
    /** These two count the nodes of each level. */
    private final NavigableMap<Integer, Integer> all = new TreeMap<>();

    private final NavigableMap<Integer, Integer> withoutDevices = new TreeMap<>();

    /** These two hold the extreme levels of the nodes without devices, or of all possible nodes if there are none. */
    private int slowestWithoutDevices;

    private int fastestWithoutDevices = NodeBandwidth.LEVEL_MAX;
    private long version;

    /** Counts a row for a sign of 1, and forgets it for -1. */
    void count(NodeRow row, int sign) {
        if (!row.hasAnything()) {
            return;
        }
        count(all, row, sign);
        if (row.deviceCount() == 0) {
            count(withoutDevices, row, sign);
            int slowest = withoutDevices.isEmpty() ? 0 : withoutDevices.firstKey();
            int fastest = withoutDevices.isEmpty() ? NodeBandwidth.LEVEL_MAX : withoutDevices.lastKey();
            version += slowest == slowestWithoutDevices && fastest == fastestWithoutDevices ? 0 : 1;
            slowestWithoutDevices = slowest;
            fastestWithoutDevices = fastest;
        }
    }

    private static void count(NavigableMap<Integer, Integer> levels, NodeRow row, int sign) {
        levels.merge(row.bandwidth().total(), sign, (before, more) -> before + more == 0 ? null : before + more);
    }

    void replace(NodeRow before, NodeRow after) {
        boolean same = before.bandwidth().total() == after.bandwidth().total()
                && before.hasAnything() == after.hasAnything()
                && before.deviceCount() == after.deviceCount();
        if (!same) {
            count(after, 1);
            count(before, -1);
        }
    }

    boolean differ() {
        return all.size() > 1;
    }

    /** Counts the changes after which a node that is unchanged may have another rank. */
    long version() {
        return version;
    }

    /**
     * Returns a rank from 0 to {@link NodeBandwidth#LEVEL_MAX}, of which lower ones are better. For a task without devices, no node
     * ranks above the best one without devices, or the rule would draw that task to the cores that devices need.
     */
    int of(NodeRow row, Shape shape) {
        return switch (shape.pressureWeights().bandwidth()) {
            case ANY -> 0;
            case MOST_FIRST ->
                NodeBandwidth.LEVEL_MAX
                        - Math.min(
                                row.bandwidth().unclaimed(),
                                shape.deviceCount() == 0 ? fastestWithoutDevices : NodeBandwidth.LEVEL_MAX);
            case MOST_LAST -> Math.max(row.bandwidth().total(), shape.deviceCount() == 0 ? slowestWithoutDevices : 0);
        };
    }
}
