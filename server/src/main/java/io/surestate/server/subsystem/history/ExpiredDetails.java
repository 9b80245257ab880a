package io.surestate.server.subsystem.history;

import io.surestate.api.JobFilters;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.DeleteHistory;
import io.surestate.log.v1.TrimmedJob;
import io.surestate.server.api.JobSummary;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.history.HistoryRecords;
import io.surestate.statemachine.row.IndexRows;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the finished jobs that lose their scripts, arguments and variables because the history is full, in the order of their ends. It
 * reads the store, so it is not for the leader loop.
 */
public final class ExpiredDetails {
    /** Details stay for one part in this many of the time that the records cover, so that a job which has just ended can be requeued. */
    public static final int KEPT_DIVISOR = 32;

    private static final int JOBS_MAX = 1_000;
    private static final int COMMAND_BYTES_MAX = 1 << 20;
    private static final JobSummary SUMMARY = new JobSummary(Set.copyOf(JobFilters.LISTED_VARIABLES));

    private ExpiredDetails() {}

    /** Returns whether the cluster deletes details before records. */
    public static boolean areDeletedFirst(ClusterMeta meta) {
        return meta.getHistoryLimits().getDetailsFirst() && meta.getFeatureLevel() >= FeatureLevels.USAGE_SUMS;
    }

    /** Returns what remains of a job. */
    public static Job record(Job job) {
        return SUMMARY.apply(job).toBuilder().setDetailsPurged(true).build();
    }

    /** Returns the next batch, or nothing if there is room or no details are old enough. */
    static Optional<DeleteHistory> next(StateView view, long clusterMillis) {
        ClusterMeta meta = view.state().meta();
        long most = meta.getHistoryLimits().getBytes();
        long excess = most == 0 ? 0 : meta.getHistoryBytes() - most;
        if (excess <= 0 || !areDeletedFirst(meta)) {
            return Optional.empty();
        }
        HistoryRecords records = view.history().records();
        long now = clusterMillis + meta.getWallOffsetMillis();
        // A record that a live job needs may be much older than the others.
        long recordsFrom = Math.max(meta.getHistoryMarks().getPurgedMillis(), firstEndMillis(records, now));
        long keptFrom = now - (now - recordsFrom) / KEPT_DIVISOR;
        DeleteHistory.Builder command = DeleteHistory.newBuilder()
                .setDeletionsBefore(meta.getHistoryDeletions())
                .setRequeuesBefore(meta.getHistoryRequeues());
        int commandBytes = 0;
        for (String position : records.endedAfter(meta.getHistoryMarks().getTrimmed(), JOBS_MAX)) {
            Optional<TrimmedJob> row = records.row(IndexRows.idAt(position));
            long ended = row.map(found -> found.getJob().getStatus().getFinishedMillis())
                    .orElse(0L);
            // A job that a wrong clock has dated in the future must not hold up the others.
            if (command.getBytes() >= excess
                    || commandBytes >= COMMAND_BYTES_MAX
                    || (ended > keptFrom && ended <= now)) {
                break;
            }
            command.setTrimmed(position).setEndedMillis(Math.max(command.getEndedMillis(), ended));
            commandBytes += row.map(found -> trim(found, command)).orElse(0);
        }
        return command.getTrimmed().isEmpty() ? Optional.empty() : Optional.of(command.build());
    }

    private static long firstEndMillis(HistoryRecords records, long nowMillis) {
        return records.endedAfter("", 1).stream()
                .flatMap(first -> records.row(IndexRows.idAt(first)).stream())
                .mapToLong(first -> first.getJob().getStatus().getFinishedMillis())
                .reduce(nowMillis, Math::min);
    }

    /** Returns the bytes that it adds to the command. A job whose details take no room keeps them. */
    private static int trim(TrimmedJob row, DeleteHistory.Builder command) {
        Job record = record(row.getJob());
        int freed = row.getJob().getSerializedSize() - record.getSerializedSize();
        if (freed <= 0) {
            return 0;
        }
        command.addTrimmedJobs(row.toBuilder().setJob(record)).setBytes(command.getBytes() + freed);
        return record.getSerializedSize();
    }
}
