package io.surestate.statemachine.cluster;

import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.log.v1.CountHistory;
import io.surestate.log.v1.DeleteHistory;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutLossSums;
import io.surestate.log.v1.PutUsageSums;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.value.Ids;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Sets history retention limits, stores the sums that the leader has made, and deletes what it found beyond the limits. */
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
        ClusterMeta.Builder next = meta.toBuilder();
        if (txn.hasLevel(FeatureLevels.USAGE_SUMS)) {
            command.getTrimmedJobsList().forEach(row -> txn.add(new Change.JobTrimmed(row)));
            mark(next.getHistoryMarksBuilder(), command, txn);
        }
        txn.add(new Change.MetaPut(next.setHistoryDeletions(meta.getHistoryDeletions() + 1)
                .setFinishedJobs(meta.getFinishedJobs() - command.getJobs())
                .build()));
        return Outcomes.accepted();
    }

    /** A record that a wrong clock has dated in the future does not move a mark beyond the present. */
    private static void mark(HistoryMarks.Builder marks, DeleteHistory command, StateTransaction txn) {
        long ended = Math.min(txn.timestampMillis(), command.getEndedMillis());
        if (!command.getTrimmed().isEmpty()) {
            marks.setTrimmed(command.getTrimmed()).setTrimmedMillis(Math.max(marks.getTrimmedMillis(), ended));
        } else if (command.getLastId().isEmpty()) {
            // The command was made before the level was raised.
            marks.mergeFrom(firstMarks(txn)).clearPurgedFromMillis();
        } else {
            marks.setPurgedFromMillis(
                    marks.getPurgedId().isEmpty()
                            ? command.getCreatedMillis()
                            : Math.min(marks.getPurgedFromMillis(), command.getCreatedMillis()));
            marks.setPurgedMillis(Math.max(marks.getPurgedMillis(), ended))
                    .setPurgedId(Collections.max(List.of(marks.getPurgedId(), command.getLastId())));
        }
    }

    /** Returns the marks of a cluster that has deleted history without summing it. */
    static HistoryMarks firstMarks(StateTransaction txn) {
        HistoryLimits limits = txn.state().meta().getHistoryLimits();
        // In 0.5.0, a size limit deletes in the order of submission, so a job that has only just ended may be gone.
        long purged = Math.max(1, txn.timestampMillis() - (limits.getBytes() == 0 ? limits.getAgeMillis() : 0));
        return HistoryMarks.newBuilder()
                .setSumsFromMillis(purged)
                .setPurgedMillis(purged)
                .setPurgedId(Ids.last(txn.index()))
                .build();
    }

    public Outcome putSums(StateTransaction txn, PutUsageSums command) {
        ClusterMeta meta = txn.state().meta();
        HistoryMarks marks = meta.getHistoryMarks();
        if (!txn.hasLevel(FeatureLevels.USAGE_SUMS)) {
            return Outcomes.needsLevel(meta, FeatureLevels.USAGE_SUMS);
        }
        if (!command.getSummedBefore().equals(marks.getSummed())) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE, "sums up to", command.getSummedBefore(), marks.getSummed());
        }
        if (command.getCapacitySummedMillisBefore() != marks.getCapacitySummedMillis()) {
            return stale(
                    "sums of capacity up to", command.getCapacitySummedMillisBefore(), marks.getCapacitySummedMillis());
        }
        String namedSummed = txn.hasLevel(FeatureLevels.LEASES) ? command.getNamedSummed() : "";
        if (txn.hasLevel(FeatureLevels.LEASES)
                && !command.getNamedSummedBefore().equals(marks.getNamedSummed())) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "sums of named allocations up to",
                    command.getNamedSummedBefore(),
                    marks.getNamedSummed());
        }
        command.getDaysList().forEach(day -> txn.add(new Change.UsageSummed(day)));
        txn.add(new Change.MetaPut(meta.toBuilder()
                .setHistoryMarks(marks.toBuilder()
                        .setSummed(command.getSummed())
                        .setNamedSummed(namedSummed)
                        .setCapacitySummedMillis(command.getCapacitySummedMillis()))
                .build()));
        return Outcomes.accepted();
    }

    public Outcome putLosses(StateTransaction txn, PutLossSums command) {
        ClusterMeta meta = txn.state().meta();
        HistoryMarks.Builder marks = meta.getHistoryMarks().toBuilder();
        if (!txn.hasLevel(FeatureLevels.USAGE_SUMS)) {
            return Outcomes.needsLevel(meta, FeatureLevels.USAGE_SUMS);
        }
        if (command.getSummedMillisBefore() != marks.getLossesSummedMillis()) {
            return stale("sums of losses up to", command.getSummedMillisBefore(), marks.getLossesSummedMillis());
        }
        if (marks.getLossesSummedMillis() == 0) {
            marks.setLossesFromMillis(command.getStartMillis());
        }
        command.getDaysList().forEach(day -> txn.add(new Change.LossesSummed(day)));
        txn.add(new Change.MetaPut(meta.toBuilder()
                .setHistoryMarks(marks.setLossesSummedMillis(command.getEndMillis()))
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
