package io.surestate.server.subsystem.losses;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.LossCause;
import io.surestate.scheduler.losses.NodeTimeline;
import io.surestate.scheduler.losses.Owner;
import io.surestate.server.subsystem.sums.AllocationUsages;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Describes who held an allocation.
 *
 * @param causes has the cause that applies to the allocations of its tasks from each time on
 */
record Holder(Owner owner, NavigableMap<Long, LossCause> causes) {
    static final int CHANGES_MAX = 100;

    static Holder always(Owner owner, LossCause cause) {
        return new Holder(owner, new TreeMap<>(Map.of(Long.MIN_VALUE, cause)));
    }

    /** Visits an allocation's time within a window. Its changes are given with the last first. */
    void visit(List<Allocation> changes, long startMillis, long endMillis, Consumer<NodeTimeline.Use> visitor) {
        long to = endMillis;
        for (Allocation change : changes) {
            long from = Math.min(to, change.getChangedMillis());
            if (change.getState() != AllocationState.ALLOCATION_STATE_RELEASED) {
                in(change).visit(change, Math.max(startMillis, from), to, visitor);
            }
            to = from;
        }
    }

    /** An allocation on which no task may run has a cause of its own. */
    private Holder in(Allocation change) {
        return switch (change.getState()) {
            case ALLOCATION_STATE_NOMINATED -> always(owner, LossCause.LOSS_CAUSE_START_UP);
            case ALLOCATION_STATE_HELD ->
                always(
                        owner,
                        AllocationStates.isSpare(change) ? LossCause.LOSS_CAUSE_SPARE : LossCause.LOSS_CAUSE_HELD_BACK);
            default -> this;
        };
    }

    private void visit(Allocation change, long from, long to, Consumer<NodeTimeline.Use> visitor) {
        long milli = AllocationUsages.devicesMilli(change);
        boolean nominated = change.getState() == AllocationState.ALLOCATION_STATE_NOMINATED;
        for (long at = from; at < to && milli > 0; ) {
            long next = Math.min(to, Objects.requireNonNullElse(causes.higherKey(at), to));
            visitor.accept(new NodeTimeline.Use(
                    at,
                    next,
                    milli,
                    Objects.requireNonNull(causes.floorEntry(at)).getValue(),
                    owner,
                    nominated));
            at = next;
        }
    }
}
