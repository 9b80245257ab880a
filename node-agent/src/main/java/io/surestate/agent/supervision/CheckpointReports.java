package io.surestate.agent.supervision;

import io.surestate.agent.checkpoint.CheckpointWatch;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.TaskReport;
import java.util.List;

/** Decides when a task's checkpoints are listed, and adds the result to its report. It never waits for a listing. Not thread-safe. */
final class CheckpointReports {
    private static final long FINAL_POLL_MILLIS_MAX = 10_000;

    private final CheckpointWatch watch;
    private long nextMillis;
    private long emptySinceMillis = -1;
    private long pollsNeeded;

    CheckpointReports(CheckpointWatch watch) {
        this.watch = watch;
    }

    /** Begins a listing if one is due, and returns the report with the newest step and the kept ones. */
    TaskReport poll(TaskReport report, long nowMillis) {
        if (nowMillis >= nextMillis && watch.refresh()) {
            nextMillis = nowMillis + NodeLimits.HEARTBEAT_MILLIS_DEFAULT;
        }
        return withKeptSteps(
                watch.newestStep() > report.getCheckpointStep()
                        ? report.toBuilder()
                                .setCheckpointStep(watch.newestStep())
                                .build()
                        : report);
    }

    TaskReport withKeptSteps(TaskReport report) {
        List<Long> kept = watch.keptSteps();
        return kept.equals(report.getKeptStepsList())
                ? report
                : report.toBuilder().clearKeptSteps().addAllKeptSteps(kept).build();
    }

    /** Asks for a last listing once no process is left. Returns whether that is done, or has taken too long. */
    boolean finish(long nowMillis) {
        if (emptySinceMillis < 0) {
            emptySinceMillis = nowMillis;
            pollsNeeded = watch.polls() + (watch.refresh() ? 1 : 2);
        } else {
            watch.refresh();
        }
        return watch.polls() >= pollsNeeded || nowMillis - emptySinceMillis >= FINAL_POLL_MILLIS_MAX;
    }
}
