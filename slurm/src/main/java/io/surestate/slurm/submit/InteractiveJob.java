package io.surestate.slurm.submit;

import io.surestate.api.JobNumbers;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Job;
import io.surestate.client.ExecCall;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.ExecResult;
import io.surestate.command.exec.RemoteCommand;
import io.surestate.slurm.job.SlurmState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Manages the job of salloc or srun --pty. It lasts as long as one command on its first node, and has that command's result. */
public final class InteractiveJob {
    public static final String SCRIPT = "#!/bin/sh\nexec " + StepProtocol.INTERACTIVE_PROGRAM + " hold\n";
    /** An image need not have Perl. */
    public static final List<String> CONTAINER_COMMAND =
            List.of("sh", "-c", "trap 'exit 0' USR1; trap 'exit 1' USR2; trap 'exit 143' TERM; sleep infinity & wait");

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
        boolean container = !job.getSpec().getGroups(0).getImage().isEmpty();
        ExecStart task = RemoteCommand.task(job.getTenant(), job.getUid() + "/main/0", "");
        List<String> words =
                new ArrayList<>(container ? List.of() : List.of(StepProtocol.INTERACTIVE_PROGRAM, "enter"));
        words.addAll(command);
        int code = new RemoteCommand(context, session).run(task, words, true, terminal);
        List<String> end = container
                ? List.of("sh", "-c", code == 0 ? "kill -USR1 1" : "kill -USR2 1")
                : List.of(StepProtocol.INTERACTIVE_PROGRAM, "end", Integer.toString(code));
        try (ExecCall call = session.exec(task.toBuilder().addAllCommand(end).build())) {
            int endCode = ExecResult.await(call).exitCode();
            // The end of the job may kill this command too.
            if (endCode != 0 && endCode <= StepProtocol.SIGNAL_BASE) {
                submission.cancel(job, "its command ended");
            }
        } catch (SurestateException ended) {
            submission.cancel(job, "its command ended");
        }
        while (submission.poll(job).map(SlurmState::of).equals(Optional.of(SlurmState.RUNNING))) {
            context.pause().sleep(POLL_INTERVAL);
        }
        return code;
    }
}
