package io.surestate.server.subsystem.history;

import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.log.v1.DeleteHistory;
import io.surestate.server.subsystem.losses.LossSummation;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.cluster.WallOffset;
import io.surestate.statemachine.history.HistoryRecord;
import io.surestate.statemachine.history.HistoryRecords;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.row.IndexRows;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** Finds the history that is beyond the cluster's limits, in the order in which the records ended. Reads the store: not for the leader loop. */
final class ExpiredHistory {
    private static final int ALLOCATIONS_READ = 2_000;
    /** Greater than any position. */
    private static final String END = "~";

    private ExpiredHistory() {}

    /**
     * One batch.
     *
     * @param command deletes what was found; without rows where there was nothing
     * @param more whether what comes after {@code reached} may be due too
     * @param reached position of the record that was looked at last; empty = none
     * @param awaitsLosses says that the next record is due, but not yet in the sums of losses
     */
    record Found(DeleteHistory command, boolean more, String reached, boolean awaitsLosses) {
        Found(DeleteHistory command, boolean more, String reached) {
            this(command, more, reached, false);
        }
    }

    /** @param after position of the record that was looked at last; empty = from the oldest on */
    static Found next(StateView view, long nowMillis, String after) {
        ClusterMeta meta = view.state().meta();
        Function<HistoryRecord, String> turn = record -> turn(meta, nowMillis, record);
        HistoryRecords records = view.history().records();
        List<HistoryRecords.Page> pages = List.of(
                records.jobsAfter(after, LogLimits.HISTORY_ROWS_DELETED_MAX),
                records.allocationsAfter(after, ALLOCATIONS_READ),
                records.capacityChangesAfter(after, LogLimits.HISTORY_ROWS_DELETED_MAX));
        String end = pages.stream()
                .map(page -> page.reached().isEmpty() ? END : page.reached())
                .min(Comparator.naturalOrder())
                .orElse(END);
        List<HistoryRecord> inOrder = pages.stream()
                .flatMap(page -> page.records().stream())
                .filter(record ->
                        record.endedMillis() != 0 && turn.apply(record).compareTo(end) <= 0)
                .sorted(Comparator.comparing(turn))
                .toList();
        return choose(view, nowMillis, after, inOrder, end);
    }

    /**
     * Returns the position at which a record is deleted. A job may hold allocations after it has finished, as when it is cancelled by force.
     * It then waits for their turn, or until it is too old, or a record that ended later has been deleted.
     */
    private static String turn(ClusterMeta meta, long nowMillis, HistoryRecord record) {
        boolean late = !record.lastRelease().isEmpty()
                && IndexRows.revisionAt(record.lastRelease()) > IndexRows.revisionAt(record.position())
                && record.endedMillis()
                        > Math.max(meta.getHistoryMarks().getPurgedMillis(), endedBefore(meta, nowMillis));
        return late ? record.lastRelease() : record.position();
    }

    private static long endedBefore(ClusterMeta meta, long nowMillis) {
        long age = meta.getHistoryLimits().getAgeMillis();
        return age == 0 ? 0 : nowMillis + WallOffset.forRetention(meta, nowMillis) - age;
    }

    private static Found choose(StateView view, long nowMillis, String after, List<HistoryRecord> inOrder, String end) {
        ClusterMeta meta = view.state().meta();
        NeededJobs needed = new NeededJobs(
                view,
                inOrder.stream()
                        .map(HistoryRecord::id)
                        .max(Comparator.naturalOrder())
                        .orElse(""));
        long age = meta.getHistoryLimits().getAgeMillis();
        long endedBefore = endedBefore(meta, nowMillis);
        long most = meta.getHistoryLimits().getBytes();
        long excess = most == 0 ? 0 : meta.getHistoryBytes() - most;
        DeleteHistory.Builder command = DeleteHistory.newBuilder()
                .setDeletionsBefore(meta.getHistoryDeletions())
                .setRequeuesBefore(meta.getHistoryRequeues());
        String reached = after;
        for (HistoryRecord record : inOrder) {
            // A record that a wrong clock dated in the future says nothing about those after it.
            boolean misdated = age != 0 && record.endedMillis() > nowMillis + meta.getWallOffsetMillis();
            if ((excess <= 0 && record.endedMillis() >= endedBefore && !misdated) || isUnsummed(meta, record)) {
                return new Found(command.build(), false, reached);
            }
            if ((excess > 0 || record.endedMillis() < endedBefore)
                    && !needed.contains(record)
                    && !isUnsummedCapacity(meta, record)) {
                if (isInUnsummedLosses(meta, nowMillis, record)) {
                    return new Found(command.build(), false, reached, true);
                }
                command.setCreatedMillis(
                        command.getRowsCount() == 0
                                ? record.createdMillis()
                                : Math.min(command.getCreatedMillis(), record.createdMillis()));
                command.addAllRows(record.rows())
                        .setLastId(Collections.max(List.of(command.getLastId(), record.id())))
                        .setEndedMillis(Math.max(command.getEndedMillis(), record.endedMillis()))
                        .setBytes(command.getBytes() + record.bytes())
                        .setJobs(command.getJobs() + (record.isJob() && record.whole() ? 1 : 0));
                excess -= record.bytes();
                if (!record.whole()) {
                    return new Found(command.build(), true, after);
                }
            }
            reached = turn(meta, nowMillis, record);
            if (command.getRowsCount() >= LogLimits.HISTORY_ROWS_DELETED_MAX) {
                return new Found(command.build(), true, reached);
            }
        }
        return new Found(command.build(), !end.equals(END), end);
    }

    /** Deletion waits for the sums, so that it does not take newer records instead. */
    private static boolean isUnsummed(ClusterMeta meta, HistoryRecord record) {
        if (!record.isJob() && !isCapacity(record)) {
            return record.position().compareTo(meta.getHistoryMarks().getNamedSummed()) > 0;
        }
        return record.lastRelease().compareTo(meta.getHistoryMarks().getSummed()) > 0;
    }

    /** A record that a wrong clock has dated in the future does not wait. */
    private static boolean isInUnsummedLosses(ClusterMeta meta, long nowMillis, HistoryRecord record) {
        return record.endedMillis() >= meta.getHistoryMarks().getLossesSummedMillis()
                && record.endedMillis() <= LossSummation.reachMillis(meta, nowMillis);
    }

    private static boolean isUnsummedCapacity(ClusterMeta meta, HistoryRecord record) {
        return isCapacity(record)
                && record.endedMillis() >= meta.getHistoryMarks().getCapacitySummedMillis();
    }

    private static boolean isCapacity(HistoryRecord record) {
        return record.rows().stream().anyMatch(key -> key.startsWith(HistoryRows.capacityChanges()));
    }
}
