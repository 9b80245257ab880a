package io.surestate.statemachine.cluster;

import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.log.v1.CountHistory;
import io.surestate.log.v1.DeleteHistory;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import java.util.Optional;

/** Sets history retention limits, and deletes the rows that the leader found beyond them. */
public final class HistoryHandler {
    public Outcome setLimits(StateTransaction txn, HistoryLimits limits) {
        if (!txn.hasLevel(FeatureLevels.HISTORY_LIMITS)) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "feature level",
                    Integer.toString(txn.state().meta().getFeatureLevel()),
                    "2 or higher; ssctl cluster level --raise");
        }
        return problem(limits).orElseGet(() -> {
            ClusterMeta done =
                    txn.state().meta().toBuilder().setHistoryLimits(limits).build();
            txn.add(new Change.MetaPut(done));
            return Outcomes.meta(done);
        });
    }

    /** Why these cannot be the limits; empty = they can. */
    static Optional<Outcome> problem(HistoryLimits limits) {
        return outside(
                        "maxAge",
                        limits.getAgeMillis(),
                        LogLimits.HISTORY_AGE_MILLIS_MIN,
                        LogLimits.HISTORY_AGE_MILLIS_MAX)
                .or(() -> outside("maxSize", limits.getBytes(), LogLimits.HISTORY_BYTES_MIN, Long.MAX_VALUE));
    }

    private static Optional<Outcome> outside(String field, long value, long least, long most) {
        return value == 0 || (value >= least && value <= most)
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        field,
                        Long.toString(value),
                        "0 for none, or " + least + " to " + most));
    }

    public Outcome delete(StateTransaction txn, DeleteHistory command) {
        ClusterMeta meta = txn.state().meta();
        if (command.getDeletionsBefore() != meta.getHistoryDeletions()) {
            return stale("deletions", command.getDeletionsBefore(), meta.getHistoryDeletions());
        }
        if (command.getRequeuesBefore() != meta.getHistoryRequeues()) {
            return stale("requeues", command.getRequeuesBefore(), meta.getHistoryRequeues());
        }
        txn.add(new Change.HistoryDeleted(command.getRowsList(), command.getBytes()));
        txn.add(new Change.MetaPut(meta.toBuilder()
                .setHistoryDeletions(meta.getHistoryDeletions() + 1)
                .setFinishedJobs(meta.getFinishedJobs() - command.getJobs())
                .build()));
        return Outcomes.accepted();
    }

    public Outcome count(StateTransaction txn, CountHistory command) {
        ClusterMeta meta = txn.state().meta();
        if (command.getBefore() != meta.getHistoryUncountedBefore()) {
            return stale("history before revision", command.getBefore(), meta.getHistoryUncountedBefore());
        }
        txn.add(new Change.MetaPut(meta.toBuilder()
                .setHistoryUncountedBefore(0)
                .setHistoryBytes(meta.getHistoryBytes() + command.getBytes())
                .build()));
        return Outcomes.accepted();
    }

    private static Outcome stale(String what, long proposed, long present) {
        return Outcomes.rejected(
                ErrorCode.ERROR_CODE_ILLEGAL_STATE, what, Long.toString(proposed), Long.toString(present));
    }
}
