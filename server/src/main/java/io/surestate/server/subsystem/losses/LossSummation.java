package io.surestate.server.subsystem.losses;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.LossCause;
import io.surestate.log.v1.LossDay;
import io.surestate.log.v1.PutLossSums;
import io.surestate.scheduler.losses.JobTimeline;
import io.surestate.scheduler.losses.LossAccounting.Window;
import io.surestate.server.subsystem.losses.LossRecords.Budget;
import io.surestate.server.subsystem.sums.Contribution;
import io.surestate.server.subsystem.sums.RecordWindows;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.cluster.WallOffset;
import io.surestate.statemachine.row.IndexRows;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;

/**
 * Adds the time since the mark to the sums of losses, one period with each step. It reads the store, so it is not for the leader
 * loop. It is for one thread at a time.
 */
public final class LossSummation {
    /** Entries with the timestamps of this last moment may still be on their way. */
    private static final long SETTLING_MILLIS = 2_000;

    private static final long PERIOD_MILLIS_MIN = 1_000;

    /** The period of one step, times the number of nodes, is no longer than this. */
    private static final long NODE_MILLIS_MAX = 300 * Contribution.DAY_MILLIS;

    private static final int COMMAND_BYTES_MAX = 1 << 20;
    private static final int SHARES_MAX = 100;
    private static final int SHARES_MIN = 10;
    private static final Budget BUDGET = new Budget(50_000, 100_000);

    /** The next period is so long. It doubles after one that fitted, and halves after one that did not. */
    private long periodMillis = Contribution.HALF_HOUR_MILLIS;

    /**
     * Holds one step.
     *
     * @param command is empty if there is nothing to add, or if a shorter period must be tried
     * @param more says whether the next step should follow at once
     */
    public record Step(Optional<PutLossSums> command, boolean more) {}

    /** Returns the time up to which the sums can go. A jump of the wall clock does not move it into the future. */
    public static long reachMillis(ClusterMeta meta, long clusterMillis) {
        return clusterMillis + WallOffset.forRetention(meta, clusterMillis);
    }

    /**
     * Reads the next period. That is due after each half hour in which anything changed.
     *
     * @param urgent says that records wait for the sums before they are deleted
     */
    public Step next(StateView view, long clusterMillis, boolean urgent) {
        ClusterMeta meta = view.state().meta();
        long now = clusterMillis + meta.getWallOffsetMillis();
        long mark = meta.getHistoryMarks().getLossesSummedMillis();
        long reach = reachMillis(meta, clusterMillis) - SETTLING_MILLIS;
        long target = urgent ? reach : Contribution.halfHourOf(reach);
        long start = mark == 0 ? RecordWindows.firstMillis(view, now) : mark;
        if (start >= target || !(urgent || hasChanged(view, start, target))) {
            return new Step(Optional.empty(), false);
        }
        long longest = NODE_MILLIS_MAX / Math.max(10, view.state().nodes().size());
        long length =
                Math.min(target - start, Math.min(periodMillis, Math.max(longest, Contribution.HALF_HOUR_MILLIS)));
        Window window = new Window(start, start + length, Contribution.HALF_HOUR_MILLIS);
        Optional<List<LossDay>> days = days(new JobTimelines(view, now, uid -> 0), window);
        periodMillis = days.isPresent() ? Math.max(periodMillis, 2 * length) : Math.max(PERIOD_MILLIS_MIN, length / 2);
        return new Step(
                days.map(changed -> PutLossSums.newBuilder()
                        .setSummedMillisBefore(mark)
                        .setStartMillis(start)
                        .setEndMillis(window.end())
                        .addAllDays(changed)
                        .build()),
                days.isEmpty() || window.end() < target);
    }

    /** A cluster in which nothing happens needs no log entry, since a report can take that time from the live state. */
    private static boolean hasChanged(StateView view, long startMillis, long endMillis) {
        boolean[] changed = {RecordWindows.hasCapacityChangedSince(view, startMillis)};
        view.history().visitAllocations(new IndexRows.Period(startMillis, endMillis), change -> {
            changed[0] |= change.getChangedMillis() >= startMillis;
            return !changed[0];
        });
        return changed[0];
    }

    /** Returns the days that a period changes, or nothing if a shorter one should be taken. */
    private static Optional<List<LossDay>> days(JobTimelines timelines, Window window) {
        Function<JobTimeline, NavigableMap<Long, LossCause>> causes = timeline -> timeline.provisionalAt(window.end());
        long length = window.end() - window.start();
        boolean divisible = length > Contribution.HALF_HOUR_MILLIS;
        LossRecords records = new LossRecords(timelines, window, divisible ? BUDGET : Budget.LARGE, causes);
        if (records.isCut() && divisible) {
            return Optional.empty();
        }
        LossDays days = new LossDays(timelines.view().history().sums());
        records.divide(days);
        HistoryMarks marks = timelines.view().state().meta().getHistoryMarks();
        if (marks.getLossesSummedMillis() != 0) {
            new OpenRuns(timelines, new Window(marks.getLossesFromMillis(), window.start(), window.unit()), days)
                    .correct(window.start(), causes);
        }
        for (int shares = SHARES_MAX; shares >= (divisible ? SHARES_MAX : SHARES_MIN); shares /= 2) {
            List<LossDay> changed = days.changed(shares, records.isIncomplete());
            if (fitting(changed).size() == changed.size()) {
                return Optional.of(changed);
            }
        }
        return length > PERIOD_MILLIS_MIN ? Optional.empty() : Optional.of(fitting(days.changed(SHARES_MIN, true)));
    }

    /** Returns the first days, as many as one command takes. */
    private static List<LossDay> fitting(List<LossDay> days) {
        int count = 0;
        for (long bytes = 0; count < days.size() && bytes < COMMAND_BYTES_MAX; count++) {
            bytes += days.get(count).getSerializedSize();
        }
        return days.subList(0, count);
    }
}
