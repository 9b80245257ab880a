package io.surestate.slurm.job;

import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskUsage;
import io.surestate.command.connect.Session;
import io.surestate.command.job.LiveUsages;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.SqueueOption;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.ToLongFunction;

/**
 * Holds what the tasks of a job's last run have used, whether they run or have ended.
 *
 * @param tasks those that are measured
 */
public record MeasuredJob(JobRecord record, List<Task> tasks) {
    /** Returns the job, or the elements of an array. */
    public static List<MeasuredJob> find(Session session, ClusterQueries cluster, List<String> ids) {
        return new JobSelection(cluster, new SlurmOptions(SqueueOption.SYNTAX))
                .require(ids, true, cluster::unknownJob).stream()
                        .filter(job -> !JobSelection.isArray(job))
                        .flatMap(job -> cluster.jobs().find(job.getTenant(), job.getUid()).stream())
                        .map(reply -> new MeasuredJob(
                                new JobRecord(reply.getJob(), "", cluster), measuredTasks(session, reply)))
                        .toList();
    }

    /** Returns the tasks that are measured, the running ones with their totals so far. */
    static List<Task> measuredTasks(Session session, GetJobResponse reply) {
        return LiveUsages.of(session, reply)
                .map(live -> LiveUsages.withTotals(reply, live))
                .orElse(reply)
                .getTasksList()
                .stream()
                .filter(Task::hasUsage)
                .toList();
    }

    public LongSummaryStatistics each(ToLongFunction<TaskUsage> amount) {
        return tasks.stream().map(Task::getUsage).mapToLong(amount).summaryStatistics();
    }

    /** A task that ended before its first sample has no peak. */
    public LongSummaryStatistics memoryPeaks() {
        return tasks.stream()
                .map(Task::getUsage)
                .filter(usage -> usage.getMeasuredMillis() > 0)
                .mapToLong(TaskUsage::getMemoryPeakBytes)
                .summaryStatistics();
    }
}
