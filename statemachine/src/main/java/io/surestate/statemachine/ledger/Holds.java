package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.state.Change;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Expiry and release of holds. */
public final class Holds {
    private Holds() {}

    /** Expires active holds and deletes ended ones that are due, a bounded number. */
    public static void endDue(StateTransaction txn, int limit) {
        List<Hold> due = txn.state().holdTable().dueHolds(txn.timeMillis(), limit);
        for (Hold hold : due) {
            if (hold.getState() == HoldState.HOLD_STATE_STANDING) {
                expire(txn, hold);
            } else {
                txn.add(new Change.HoldRemoved(hold.getId()));
            }
        }
    }

    /** The caller's hold. */
    static Optional<Hold> find(StateTransaction txn, Caller caller, String id) {
        return txn.state().hold(id).filter(hold -> caller.mayTouch(hold.getTenant()));
    }

    static Outcome notFound(StateTransaction txn, Caller caller, String id) {
        return Outcomes.rejected(
                ErrorCode.ERROR_CODE_NOT_FOUND,
                "hold",
                id,
                "a hold of tenant " + caller.tenant() + StoredText.ACTIVE_OR_RECENT.in(txn));
    }

    static boolean isActive(Hold hold) {
        return hold.getState() == HoldState.HOLD_STATE_STANDING;
    }

    static Hold expire(StateTransaction txn, Hold hold) {
        return free(txn, hold, HoldState.HOLD_STATE_EXPIRED);
    }

    /** Ends a hold and releases its allocations. */
    static Hold free(StateTransaction txn, Hold hold, HoldState how) {
        String reason = "hold " + (how == HoldState.HOLD_STATE_EXPIRED ? "expired" : "released");
        for (Allocation held : txn.state().heldBy(hold.getId())) {
            txn.release(held, reason);
        }
        return end(txn, hold, how);
    }

    /** Ends a hold without allocations. An expired hold's end time is its deadline. */
    static Hold end(StateTransaction txn, Hold hold, HoldState how) {
        Turns.holdEnds(txn, hold);
        boolean expired = how == HoldState.HOLD_STATE_EXPIRED;
        long ended = expired ? hold.getExpiresMillis() : txn.timeMillis();
        return txn.put(hold.toBuilder()
                .setState(how)
                .setEndedMillis(ended + txn.wallOffsetMillis())
                .setEndedOffsetMillis(txn.wallOffsetMillis()));
    }

    static Outcome over(StateTransaction txn, Hold hold) {
        String how = hold.getState().name().replace("HOLD_STATE_", "");
        return Outcomes.rejected(
                ErrorCode.ERROR_CODE_HOLD_OVER,
                "hold",
                hold.getId(),
                StoredText.ACTIVE_HOLD.in(txn) + how + " at cluster time "
                        + (hold.getEndedMillis() - hold.getEndedOffsetMillis()) + ", "
                        + Instant.ofEpochMilli(hold.getEndedMillis()));
    }
}
