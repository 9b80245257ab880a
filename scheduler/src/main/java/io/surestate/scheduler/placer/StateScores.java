package io.surestate.scheduler.placer;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.Arrays;

/**
 * Finds an earlier node with equal state, so that its score can be reused. An open-addressing table of node indices;
 * single use.
 */
final class StateScores {
    private static final int EMPTY = -1;

    private final ClusterCapacity capacity;
    private final int[] slots;

    StateScores(ClusterCapacity capacity) {
        this.capacity = capacity;
        this.slots = new int[Integer.highestOneBit(Math.max(1, capacity.size())) * 4];
        Arrays.fill(slots, EMPTY);
    }

    /** Returns an earlier node with the same state. If there is none, it remembers this node and returns -1. */
    int twin(int node) {
        NodeRow row = capacity.node(node);
        int slot = (int) row.stateHash() & (slots.length - 1);
        while (slots[slot] != EMPTY) {
            if (capacity.node(slots[slot]).sameState(row)) {
                return slots[slot];
            }
            slot = (slot + 1) & (slots.length - 1);
        }
        slots[slot] = node;
        return EMPTY;
    }
}
