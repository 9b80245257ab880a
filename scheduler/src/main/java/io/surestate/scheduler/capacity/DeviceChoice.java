package io.surestate.scheduler.capacity;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * One way to give a task its devices on one node: their positions in the row, ascending, and the thousandths taken of
 * each. The search reuses instances, so a policy must not keep one after its call. Not thread-safe.
 */
public final class DeviceChoice {
    static final int ANYWHERE = -1;

    private int[] positions = new int[8];
    private int[] milli = new int[8];
    private int size;
    private int alternatives = 1;
    private int numaNode = ANYWHERE;
    private Optional<BitSet> clique = Optional.empty();

    public DeviceChoice() {}

    /** Returns the NUMA node that the whole task must stay in, or {@link #ANYWHERE}. */
    int numaNode() {
        return numaNode;
    }

    void numaNode(int value) {
        numaNode = value;
    }

    /** Restricts the choice to the devices at these positions. An empty value allows all. */
    void clique(Optional<BitSet> positions) {
        clique = positions;
    }

    /** Returns whether the device may be chosen. One whose NUMA node is unknown counts as part of every NUMA node. */
    boolean allows(int position, int deviceNumaNode) {
        return (numaNode == ANYWHERE || deviceNumaNode < 0 || deviceNumaNode == numaNode)
                && (clique.isEmpty() || clique.get().get(position));
    }

    /** Returns the number of chosen devices. */
    public int size() {
        return size;
    }

    public int position(int index) {
        return positions[index];
    }

    /** Returns the thousandths that are taken of that device. */
    public int milli(int index) {
        return milli[index];
    }

    /** Returns how many choices, this one included, the node offers to the task. */
    public int alternatives() {
        return alternatives;
    }

    void clear() {
        size = 0;
    }

    void alternatives(int count) {
        alternatives = count;
    }

    /** Adds a device, keeping the order by position. */
    void add(int position, int taken) {
        if (size == positions.length) {
            positions = Arrays.copyOf(positions, size * 2);
            milli = Arrays.copyOf(milli, size * 2);
        }
        int at = size++;
        while (at > 0 && positions[at - 1] > position) {
            positions[at] = positions[at - 1];
            milli[at] = milli[at - 1];
            at--;
        }
        positions[at] = position;
        milli[at] = taken;
    }

    public void copyFrom(DeviceChoice that) {
        clear();
        for (int i = 0; i < that.size; i++) {
            add(that.positions[i], that.milli[i]);
        }
        alternatives = that.alternatives;
        numaNode = that.numaNode;
        clique = that.clique;
    }

    boolean contains(int position) {
        for (int i = 0; i < size; i++) {
            if (positions[i] == position) {
                return true;
            }
        }
        return false;
    }

    int[] positions() {
        return Arrays.copyOf(positions, size);
    }

    int[] milli() {
        return Arrays.copyOf(milli, size);
    }
}
