package io.surestate.slurm.job;

import io.surestate.api.Terminations;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.Termination;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Describes one accounting record: a job from its submission or requeue to its end or next requeue. Times are 0 if they have not come.
 *
 * @param restarts how many runs came before
 * @param firstAttempt is the first attempt of its tasks; those that join an elastic gang have later ones
 * @param clockStepMillis is how far the wall clock was stepped forward during the run
 * @param termination has no code for the job's last run, whose status has it
 */
public record JobRun(
        int restarts,
        int firstAttempt,
        int lastAttempt,
        SlurmState state,
        long submitMillis,
        long startMillis,
        long endMillis,
        long clockStepMillis,
        Termination termination) {
    /** Returns the job's runs, the oldest first, and at least one. A job in its first attempt needs no events. */
    static List<JobRun> of(Job job, List<JobEvent> events) {
        List<JobRun> runs = new ArrayList<>();
        int attempt = 1;
        long submit = job.getCreatedMillis();
        long start = 0;
        long allocated = 0;
        JobEvent cause = JobEvent.getDefaultInstance();
        Optional<JobEvent> finish = Optional.empty();
        for (JobEvent event : events) {
            switch (event.getKind()) {
                case JOB_EVENT_KIND_ALLOCATED -> allocated = event.getTimeMillis();
                case JOB_EVENT_KIND_STARTED -> start = start == 0 ? event.getTimeMillis() : start;
                case JOB_EVENT_KIND_TASK_FAILED,
                        JOB_EVENT_KIND_NODE_LOST,
                        JOB_EVENT_KIND_PREEMPTED,
                        JOB_EVENT_KIND_MOVED -> cause = event;
                case JOB_EVENT_KIND_SUCCEEDED, JOB_EVENT_KIND_FAILED, JOB_EVENT_KIND_CANCELLED ->
                    finish = Optional.of(event);
                case JOB_EVENT_KIND_RESTARTING -> {
                    // A job that was requeued after it had finished keeps that end.
                    Termination end =
                            finish.isPresent() ? finish.get().getTermination() : Terminations.ofAttempt(event, cause);
                    runs.add(new JobRun(
                            runs.size(),
                            attempt,
                            event.getAttempt() - 1,
                            finish.isPresent() ? SlurmState.atEnd(end) : SlurmState.beforeRestart(end),
                            submit,
                            startOf(start, allocated, end),
                            finish.orElse(event).getTimeMillis(),
                            finish.orElse(event).getClockStepMillis(),
                            end));
                    attempt = event.getAttempt();
                    submit = event.getTimeMillis();
                    start = 0;
                    finish = Optional.empty();
                    cause = JobEvent.getDefaultInstance();
                }
                default -> {}
            }
        }
        SlurmState state = SlurmState.of(job);
        if (runs.isEmpty()) {
            start = Math.max(job.getStatus().getStartedMillis(), job.getStatus().getRunStartedMillis());
        }
        runs.add(new JobRun(
                runs.size(),
                attempt,
                Integer.MAX_VALUE,
                state,
                submit,
                state == SlurmState.PENDING
                        ? 0
                        : startOf(
                                start,
                                job.getStatus().getAllocatedMillis(),
                                state.isFinal() ? job.getStatus().getTermination() : Termination.getDefaultInstance()),
                job.getStatus().getFinishedMillis(),
                state.isFinal() ? job.getStatus().getClockStepMillis() : 0,
                Termination.getDefaultInstance()));
        return runs;
    }

    /** A program that fails before its agent has reported it as running has no start, although it ran. */
    private static long startOf(long startedMillis, long allocatedMillis, Termination end) {
        boolean ran = List.of(
                        EndCode.END_CODE_NONZERO_EXIT,
                        EndCode.END_CODE_SIGNALLED,
                        EndCode.END_CODE_OUT_OF_MEMORY,
                        EndCode.END_CODE_STORAGE_EXCEEDED)
                .contains(end.getCode());
        return startedMillis == 0 && ran ? allocatedMillis : startedMillis;
    }

    /** Returns the run of the elements of an array that have no job. */
    static JobRun neverStarted(Job array) {
        return new JobRun(
                0,
                1,
                Integer.MAX_VALUE,
                SlurmState.of(array),
                array.getCreatedMillis(),
                0,
                array.getStatus().getFinishedMillis(),
                0,
                Termination.getDefaultInstance());
    }

    public boolean isLast() {
        return lastAttempt == Integer.MAX_VALUE;
    }

    JobRun withTimes(long start, long end, long clockStep) {
        return new JobRun(restarts, firstAttempt, lastAttempt, state, submitMillis, start, end, clockStep, termination);
    }

    long elapsedMillis(long nowMillis) {
        return startMillis == 0
                ? 0
                : Math.max(0, (endMillis == 0 ? nowMillis : endMillis) - startMillis - clockStepMillis);
    }
}
