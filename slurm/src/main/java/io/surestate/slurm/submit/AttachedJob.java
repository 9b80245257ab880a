package io.surestate.slurm.submit;

import io.surestate.api.HostRanges;
import io.surestate.api.JobNumbers;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.Termination;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobReader;
import io.surestate.command.follow.PendingReason;
import io.surestate.command.follow.PollInterval;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.options.JobOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Waits for the job of srun or salloc, and prints the lines from which scripts take its id. Only {@link #announceRevocation} may be called on another thread. */
public final class AttachedJob {
    private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(300);
    /** The scheduler has usually decided by then. */
    private static final long DECISION_MILLIS = 1_000;
    /** {@code --immediate} waits this much longer for a scheduler that has not said yet why the job waits. */
    private static final long BUSY_SCHEDULER_MILLIS = 10_000;

    private final CliContext context;
    private final Session session;
    private final Verbosity log;
    private final Job job;
    private final String id;
    private boolean queued;
    private volatile boolean started;

    public AttachedJob(CliContext context, Session session, Verbosity log, Job job) {
        this.context = context;
        this.session = session.inTenant(job.getTenant());
        this.log = log;
        this.job = job;
        this.id = JobNumbers.of(job.getUid());
    }

    /** Returns the job once its tasks have started or it has ended, or empty if {@code --immediate} passed first. */
    public Optional<Job> awaitStart() {
        long begunMillis = context.time().millis();
        PendingReason reason = new PendingReason(context);
        PollInterval interval = new PollInterval(POLL_INTERVAL_MAX);
        while (true) {
            GetJobResponse reply = new JobReader(context, session).getPatiently(job.getUid());
            boolean pending = SlurmState.of(reply.getJob()) == SlurmState.PENDING;
            if (!pending
                    && reply.getTasksList().stream()
                            .noneMatch(task -> task.getState() == TaskState.TASK_STATE_ALLOCATED)) {
                announceStart(reply);
                return Optional.of(reply.getJob());
            }
            long waitedMillis = context.time().millis() - begunMillis;
            if (pending && !queued && (waitedMillis >= DECISION_MILLIS || waitsOnRequest(job.getSpec()))) {
                announceWait();
            }
            if (pending && hasRunOut(waitedMillis - (reply.getPendingReason().isEmpty() ? BUSY_SCHEDULER_MILLIS : 0))) {
                return Optional.empty();
            }
            if (!log.options().has(JobOption.QUIET)) {
                reason.observe(reply);
            }
            context.pause().sleep(interval.next());
        }
    }

    private static boolean waitsOnRequest(JobSpec spec) {
        return spec.getHeld() || spec.getNotBeforeMillis() != 0;
    }

    private boolean hasRunOut(long waitedMillis) {
        return log.options()
                .get(JobOption.IMMEDIATE.ifDeclared())
                .filter(seconds -> waitedMillis
                        >= Math.max(
                                DECISION_MILLIS,
                                Duration.ofSeconds(Long.parseLong("0" + seconds))
                                        .toMillis()))
                .isPresent();
    }

    private void announceWait() {
        queued = true;
        if (log.command().equals("salloc")) {
            log.info("Pending job allocation " + id);
        }
        log.info("job " + id + " queued and waiting for resources");
    }

    private void announceStart(GetJobResponse reply) {
        List<String> nodes = reply.getTasksList().stream()
                .map(Task::getNode)
                .filter(node -> !node.isEmpty())
                .distinct()
                .toList();
        started = !nodes.isEmpty() || reply.getJob().getStatus().getStartedMillis() != 0;
        if (!started) {
            log.info("Force Terminated job " + id);
            return;
        }
        if (queued) {
            log.info("job " + id + " has been allocated resources");
        }
        log.verbose("jobid " + id + ": nodes(" + nodes.size() + "):`" + HostRanges.of(nodes) + "'");
    }

    /** Prints that the allocation is revoked, if the command is interrupted before the job has started. */
    public void announceRevocation() {
        if (!started) {
            log.info("Job allocation " + id + " has been revoked.");
        }
    }

    /** Returns the exit code of its tasks, where 128 + N means signal N, or 1 if the job failed without one. */
    public int awaitEnd() {
        PollInterval interval = new PollInterval(POLL_INTERVAL_MAX);
        Job now = new JobReader(context, session).getPatiently(job.getUid()).getJob();
        while (!SlurmState.of(now).isFinal()) {
            context.pause().sleep(interval.next());
            now = new JobReader(context, session).getPatiently(job.getUid()).getJob();
        }
        SlurmState state = SlurmState.of(now);
        if (state == SlurmState.COMPLETED) {
            return ExitCode.DONE;
        }
        Termination exit = new JobRecord(now, "", new ClusterQueries(session, context)).exit();
        // The step has reported the exit codes of its tasks.
        if (state != SlurmState.FAILED || now.getStatus().getTermination().getCode() != EndCode.END_CODE_NONZERO_EXIT) {
            context.err()
                    .println("srun: "
                            + (started ? "Job step aborted" : "error: Job allocation " + id + " has been revoked")
                            + ": job " + id + " "
                            + (state == SlurmState.TIMEOUT ? "CANCELLED DUE TO TIME LIMIT" : state) + ": "
                            + now.getStatus().getReason());
        }
        return exit.getSignal() != 0
                ? StepProtocol.SIGNAL_BASE + exit.getSignal()
                : Math.max(ExitCode.REFUSED, exit.getExitCode());
    }
}
