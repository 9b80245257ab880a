package io.surestate.slurm.report;

import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.SchedulerStatistics;
import io.surestate.slurm.format.SlurmJson;
import io.surestate.slurm.format.Strftime;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the output of sdiag, without the figures that nothing measures. The queues of Slurm's agents are 0, because a leader has
 * none. One pass does the work of both of Slurm's schedulers. Pure.
 */
public record SchedulerReport(SchedulerStatistics counted, GetStatusResponse status, ZonedDateTime now) {

    private static final long MINUTE_MILLIS = 60_000;

    public String text() {
        ZonedDateTime since = Instant.ofEpochMilli(counted.getSinceMillis()).atZone(now.getZone());
        String rule = "*".repeat(55);
        return Stream.of(
                        rule,
                        Strftime.format("sdiag output at %c (%s)", now),
                        Strftime.format("Data since      %c (%s)", since),
                        rule,
                        "Server thread count:  " + counted.getThreads(),
                        "Agent queue size:     0",
                        "Agent count:          0",
                        "Agent thread count:   0",
                        "DBD Agent queue size: 0",
                        "",
                        "Jobs submitted: " + counted.getJobsSubmitted(),
                        "Jobs started:   " + counted.getJobsStarted(),
                        "Jobs completed: " + completed(),
                        "Jobs canceled:  " + counted.getJobsCancelled(),
                        "Jobs failed:    " + counted.getJobsNodeFailed(),
                        "",
                        "Jobs pending:   " + status.getJobsPending(),
                        "Jobs running:   " + status.getJobsActive(),
                        "",
                        "Main schedule statistics (microseconds):",
                        "\tLast cycle:   " + counted.getLastPassMicros(),
                        "\tMax cycle:    " + counted.getLongestPassMicros(),
                        "\tTotal cycles: " + counted.getPasses(),
                        "\tMean cycle:   " + meanMicros(),
                        "\tMean depth cycle:  " + meanDepth(),
                        "\tCycles per minute: " + passesPerMinute())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    public SlurmJson json() {
        SlurmJson json = new SlurmJson()
                .number("statistics/req_time", now.toEpochSecond())
                .number("statistics/req_time_start", counted.getSinceMillis() / 1_000);
        Stream.of("agent_queue_size", "agent_count", "agent_thread_count", "dbd_agent_queue_size")
                .forEach(key -> json.put("statistics/" + key, 0));
        return json.put("statistics/server_thread_count", counted.getThreads())
                .put("statistics/jobs_submitted", counted.getJobsSubmitted())
                .put("statistics/jobs_started", counted.getJobsStarted())
                .put("statistics/jobs_completed", completed())
                .put("statistics/jobs_canceled", counted.getJobsCancelled())
                .put("statistics/jobs_failed", counted.getJobsNodeFailed())
                .put("statistics/jobs_pending", status.getJobsPending())
                .put("statistics/jobs_running", status.getJobsActive())
                .put("statistics/schedule_cycle_last", counted.getLastPassMicros())
                .put("statistics/schedule_cycle_max", counted.getLongestPassMicros())
                .put("statistics/schedule_cycle_sum", counted.getTotalPassMicros())
                .put("statistics/schedule_cycle_total", counted.getPasses())
                .put("statistics/schedule_cycle_mean", meanMicros())
                .put("statistics/schedule_cycle_mean_depth", meanDepth())
                .put("statistics/schedule_cycle_per_minute", passesPerMinute());
    }

    /** Slurm counts a job as completed whatever its exit code, and as failed only if the cluster is at fault. */
    private long completed() {
        return counted.getJobsSucceeded() + counted.getJobsFailed() - counted.getJobsNodeFailed();
    }

    private long meanMicros() {
        return counted.getTotalPassMicros() / Math.max(1, counted.getPasses());
    }

    private long meanDepth() {
        return counted.getTotalPassJobs() / Math.max(1, counted.getPasses());
    }

    private long passesPerMinute() {
        return counted.getPasses()
                * MINUTE_MILLIS
                / Math.max(MINUTE_MILLIS, now.toInstant().toEpochMilli() - counted.getSinceMillis());
    }
}
