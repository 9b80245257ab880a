package io.surestate.statemachine.ledger;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.HeldGang;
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

    private static Hold expire(StateTransaction txn, Hold hold) {
        return free(txn, hold, HoldState.HOLD_STATE_EXPIRED);
    }

    /** Ends a hold and releases its allocations. */
    static Hold free(StateTransaction txn, Hold hold, HoldState how) {
        String reason = "hold " + (how == HoldState.HOLD_STATE_EXPIRED ? "expired" : "released");
        for (Allocation held : txn.state().heldBy(hold.getId())) {
            txn.release(held, reason, endedBy(txn, how));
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
                .setEndedBy(endedBy(txn, how))
                .setEndedMillis(ended + txn.wallOffsetMillis())
                .setEndedOffsetMillis(txn.wallOffsetMillis()));
    }

    /** The request that finds a hold expired has not ended it. */
    private static String endedBy(StateTransaction txn, HoldState how) {
        return how == HoldState.HOLD_STATE_EXPIRED ? "" : txn.leaseActor();
    }

    /** Returns the refusal of a hold that has ended. One that is past its time expires now, without waiting for a tick. */
    static Optional<Outcome> refusalIfOver(StateTransaction txn, Hold hold) {
        if (!isActive(hold)) {
            return Optional.of(over(txn, hold));
        }
        return hold.getExpiresMillis() <= txn.timeMillis()
                ? Optional.of(over(txn, expire(txn, hold)))
                : Optional.empty();
    }

    static Optional<Outcome> ttlRefusal(long ttl) {
        return ttl >= LedgerLimits.HOLD_TTL_MILLIS_MIN && ttl <= LedgerLimits.HOLD_TTL_MILLIS_MAX
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        "ttl",
                        Long.toString(ttl),
                        LedgerLimits.HOLD_TTL_MILLIS_MIN + " to " + LedgerLimits.HOLD_TTL_MILLIS_MAX
                                + " milliseconds"));
    }

    /**
     * Returns a token that is greater than all before it. The counter orders the commands of one entry, and the revision carries it
     * past the tokens that a restore has lost.
     */
    static long nextFencingToken(StateTransaction txn) {
        ClusterMeta meta = txn.state().meta();
        long token = Math.max(meta.getFencingToken() + 1, txn.index());
        txn.add(new Change.MetaPut(meta.toBuilder().setFencingToken(token).build()));
        return token;
    }

    /** Returns those allocations of a hold that belong to one of its gangs. */
    static List<Allocation> of(HeldGang gang, List<Allocation> held) {
        return held.stream().filter(allocation -> belongs(allocation, gang)).toList();
    }

    private static boolean belongs(Allocation allocation, HeldGang gang) {
        return gang.getJobUid().isEmpty()
                ? allocation.getName().equals(gang.getName())
                : allocation.getTask().getJobUid().equals(gang.getJobUid());
    }

    private static Outcome over(StateTransaction txn, Hold hold) {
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
