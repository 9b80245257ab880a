package io.surestate.server.subsystem.prediction;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.history.HistoryReader;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Trains models on the newest finished jobs, one page per task, so that other readers of history do not wait long. Single use. */
final class HistoryReplay implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryReplay.class);
    private static final int PAGE = 500;

    private final HistoryReader history;
    private final Observations observations;
    private final Executor reader;
    private final BooleanSupplier wanted;
    private final Runnable done;
    private String before = "";
    private int jobs;
    private int tasks;

    /** @param wanted false ends it early, without {@code done} */
    HistoryReplay(
            HistoryReader history, Observations observations, Executor reader, BooleanSupplier wanted, Runnable done) {
        this.history = history;
        this.observations = observations;
        this.reader = reader;
        this.wanted = wanted;
        this.done = done;
    }

    @Override
    public void run() {
        if (!wanted.getAsBoolean()) {
            return;
        }
        try {
            if (readPage()) {
                reader.execute(this);
                return;
            }
        } catch (RuntimeException unreadable) {
            LOG.warn("Predictions use only part of the job history: {}", unreadable.getMessage());
        }
        observations.flush();
        LOG.info("Predictors trained from history: jobs={}", jobs);
        done.run();
    }

    /** Returns whether to read more. */
    private boolean readPage() {
        List<Job> page = history.jobsBefore(before, PAGE);
        for (Job job : page) {
            TaskRef lastAttempt = TaskRef.newBuilder()
                    .setAttempt(job.getStatus().getAttempt())
                    .build();
            List<Task> last = history.tasks(job.getUid(), lastAttempt, JobLimits.TASKS_PER_JOB_MAX);
            observations.add(job, last);
            before = job.getUid();
            tasks += last.size();
            if (++jobs >= SchedulingLimits.PREDICTION_JOBS_MAX || tasks >= SchedulingLimits.PREDICTION_TASKS_MAX) {
                return false;
            }
        }
        return !page.isEmpty();
    }
}
