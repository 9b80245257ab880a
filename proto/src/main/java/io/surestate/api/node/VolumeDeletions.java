package io.surestate.api.node;

import io.surestate.api.v1.Allocation;

/** Recognizes the allocations with which the servers order an agent to delete a shared volume. */
public final class VolumeDeletions {
    private VolumeDeletions() {}

    public static boolean isOrder(Allocation allocation) {
        return !allocation.getAttachedBy().isEmpty()
                && allocation.getPooledCount() == 1
                && allocation.getPooled(0).getVolume().equals(allocation.getAttachedBy());
    }
}
