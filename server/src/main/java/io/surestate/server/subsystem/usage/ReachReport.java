package io.surestate.server.subsystem.usage;

import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.HistoryReach;
import io.surestate.api.v1.Job;
import io.surestate.server.subsystem.history.ExpiredDetails;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.history.UidCursor;
import io.surestate.statemachine.row.IndexRows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Says how far back the history goes, and estimates how far it will when it is full. It reads the store. */
final class ReachReport {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final int JOBS_SAMPLED = 200;
    private static final int ROWS_PER_JOB_MAX = 100_000;

    private ReachReport() {}

    static HistoryReach of(StateView view, long nowMillis) {
        ClusterMeta meta = view.state().meta();
        HistoryMarks marks = meta.getHistoryMarks();
        long purged = marks.getPurgedMillis();
        long age = meta.getHistoryLimits().getAgeMillis();
        HistoryReach.Builder reach = HistoryReach.newBuilder()
                .setSumsFromMillis(marks.getSumsFromMillis())
                .setRecordsFromMillis(purged)
                .setDetailsFromMillis(Math.max(purged, marks.getTrimmedMillis()))
                .setJobsPerDay(jobsOfLastDay(view, nowMillis))
                .setRecordsKeptMillis(age)
                .setDetailsKeptMillis(age);
        if (reach.getJobsPerDay() > 0 && meta.getHistoryLimits().getBytes() > 0) {
            // A history that is full may have got its jobs in less than a day.
            long since = reach.getDetailsFromMillis() == 0
                    ? 0
                    : Math.max(marks.getPurgedMillis(), view.history().records().firstMillis(nowMillis));
            forecast(
                    reach,
                    view,
                    Math.min(DAY_MILLIS, nowMillis - since),
                    meta.getHistoryLimits().getDetailsFirst());
        }
        return reach.build();
    }

    private static long jobsOfLastDay(StateView view, long nowMillis) {
        Order order = Order.NEWEST_FIRST;
        UidCursor uids = view.history()
                .jobUids(Optional.empty(), new IndexRows.Period(nowMillis - DAY_MILLIS, nowMillis), order);
        return Stream.iterate(
                        uids.seek(order.start()), Optional::isPresent, uid -> uids.seek(order.next(uid.orElseThrow())))
                .count();
    }

    private static void forecast(HistoryReach.Builder reach, StateView view, long countedMillis, boolean trims) {
        List<Job> newest = view.history().jobsBefore("", JOBS_SAMPLED);
        double whole = newest.stream()
                .mapToLong(job -> view.history().records().bytesOf(job, ROWS_PER_JOB_MAX))
                .average()
                .orElse(1);
        double details = newest.stream()
                .mapToLong(job -> trims ? ExpiredDetails.bytesOf(view.history().records(), job) : 0)
                .average()
                .orElse(0);
        HistoryLimits limits = view.state().meta().getHistoryLimits();
        // This is the size of a job times the time for which it fits.
        double room = (double) limits.getBytes() / reach.getJobsPerDay() * countedMillis;
        long longest = limits.getAgeMillis() == 0 ? LogLimits.HISTORY_AGE_MILLIS_MAX : limits.getAgeMillis();
        double records = Math.min((double) longest, room / (whole - details + details / ExpiredDetails.KEPT_DIVISOR));
        double withDetails = details == 0 ? records : Math.min(records, (room - records * (whole - details)) / details);
        reach.setRecordsKeptMillis(Math.max(1, (long) records)).setDetailsKeptMillis(Math.max(1, (long) withDetails));
    }
}
