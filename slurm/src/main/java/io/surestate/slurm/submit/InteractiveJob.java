package io.surestate.slurm.submit;

import io.surestate.api.JobNumbers;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.Job;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.AllocationWatchdog;
import io.surestate.command.exec.InteractiveCommand;
import io.surestate.slurm.job.SlurmState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Manages the job of salloc or srun --pty. It lasts as long as one command on its first node, and has that command's result. */
public final class InteractiveJob {
    public static final String SCRIPT = "#!/bin/sh\nexec " + StepProtocol.INTERACTIVE_PROGRAM + " hold\n";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    private final CliContext context;
    private final Session session;
    private final SlurmSubmission submission;
    private final Job job;

    public InteractiveJob(CliContext context, Session session, Job job) {
        this.context = context;
        this.session = session;
        this.submission = new SlurmSubmission(context, session);
        this.job = job;
    }

    /** Returns false if {@code --immediate} has passed. The job is cancelled if this process dies before then. */
    public boolean awaitStart(Connection connection, AttachedJob attached) {
        Optional<Job> seen = AllocationWatchdog.guard(context, connection, job, attached::awaitStart);
        seen.filter(now -> SlurmState.of(now).isFinal()).ifPresent(now -> {
            throw CliException.refused("job " + JobNumbers.of(job.getUid()) + ": " + SlurmState.of(now)
                            + " before the command began: " + now.getStatus().getReason())
                    .inSlurm("Job allocation " + JobNumbers.of(job.getUid()) + " has been revoked");
        });
        return seen.isPresent();
    }

    /** Returns the command's exit code, once the job has ended. */
    public int run(List<String> command, boolean terminal) {
        int code = new InteractiveCommand(context, session, job)
                .run(command, true, terminal, () -> submission.cancel(job, "its command ended"));
        while (submission.poll(job).map(SlurmState::of).equals(Optional.of(SlurmState.RUNNING))) {
            context.pause().sleep(POLL_INTERVAL);
        }
        return code;
    }
}
