package io.surestate.statemachine.state.value;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;

/** The state transition table of allocations. Every state may go to RELEASED, the only one that frees resources. */
public final class AllocationStates {
    private AllocationStates() {}

    /** A spare: reserved by a running job, without a hold. */
    public static boolean isSpare(Allocation allocation) {
        return allocation.getState() == AllocationState.ALLOCATION_STATE_HELD
                && allocation.getHold().isEmpty();
    }

    public static boolean isNomination(Allocation allocation) {
        return allocation.getState() == AllocationState.ALLOCATION_STATE_NOMINATED;
    }

    /** Returns the id by which a guarantee orders the allocation: the one whose place it has inherited, or else its own. */
    public static String seniority(Allocation allocation) {
        return allocation.getSeniority().isEmpty() ? allocation.getId() : allocation.getSeniority();
    }

    /** Whether the transition is allowed; false for equal states. */
    public static boolean mayBecome(AllocationState from, AllocationState to) {
        return switch (from) {
            case ALLOCATION_STATE_HELD -> to == AllocationState.ALLOCATION_STATE_BOUND;
            // A spare is kept, never bound.
            case ALLOCATION_STATE_NOMINATED ->
                to == AllocationState.ALLOCATION_STATE_BOUND || to == AllocationState.ALLOCATION_STATE_HELD;
            case ALLOCATION_STATE_BOUND -> to == AllocationState.ALLOCATION_STATE_RELEASING;
            default -> false;
        };
    }
}
