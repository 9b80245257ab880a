package io.surestate.cli.job.submit;

import io.surestate.api.StepProtocol;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.AllocationWatchdog;
import io.surestate.command.exec.InteractiveCommand;
import io.surestate.command.follow.JobPhases;
import io.surestate.command.follow.JobReader;
import io.surestate.command.follow.PendingReason;
import io.surestate.command.follow.PollInterval;
import io.surestate.slurm.batch.SbatchJob;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Manages the job of {@code ssctl job run -it}, which lasts as long as its command and this process. */
final class InteractiveRun {
    private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(300);

    /** It ends the job if the command does not come, or loses its client. */
    private static final List<String> HOLDER = List.of(
            "sh",
            "-c",
            "mkdir -p -m 700 \"${SURESTATE_HOSTFILE%/*/*}/" + StepProtocol.STATE_DIRECTORY + "\" && exec "
                    + StepProtocol.INTERACTIVE_PROGRAM + " hold");

    private InteractiveRun() {}

    /** Replaces the job's command by one that holds its allocation, and lets the job run only once. */
    static void prepare(JobSpec.Builder spec) {
        TaskGroup.Builder group = spec.getGroupsBuilder(0);
        if (group.getCommandCount() == 0) {
            throw CliException.usage("COMMAND: missing (expected: with -i or -t, a program such as bash)");
        }
        if (group.getCount() > 1 || spec.hasArray() || spec.getRegionsCount() > 0) {
            throw CliException.usage(
                    "-i, -t: given with several tasks, an array or regions (expected: one local task; ssctl job exec enters others)");
        }
        SbatchJob.keepRequest(group.clearCommand()
                .addAllCommand(group.getImage().isEmpty() ? HOLDER : InteractiveCommand.CONTAINER_HOLDER));
        spec.setNoRequeue(true).getRetryBuilder().setMaxAttempts(1);
    }

    /** Returns the command's exit code, once the job has ended. */
    static int enter(
            CliContext context,
            Connection connection,
            Session session,
            Job job,
            List<String> command,
            boolean input,
            boolean terminal) {
        Runnable cancel = () -> cancel(context, session, job);
        return AllocationWatchdog.guard(context, connection, job, () -> {
            try {
                Job started = await(
                        context,
                        session,
                        job,
                        reply -> reply.getTasksList().stream()
                                .anyMatch(task -> task.getState() == TaskState.TASK_STATE_RUNNING));
                if (JobPhases.isFinished(started)) {
                    throw CliException.refused("NOT_STARTED: " + job.getName() + " ended before the command began: "
                            + started.getStatus().getReason());
                }
                int code = new InteractiveCommand(context, session, job).run(command, input, terminal, cancel);
                var _ = await(context, session, job, _ -> false);
                return code;
            } catch (RuntimeException failed) {
                cancel.run();
                throw failed;
            }
        });
    }

    /** Returns the job once it has finished or meets the condition. */
    private static Job await(CliContext context, Session session, Job job, Predicate<GetJobResponse> condition) {
        PendingReason reason = new PendingReason(context);
        PollInterval interval = new PollInterval(POLL_INTERVAL_MAX);
        while (true) {
            GetJobResponse reply = new JobReader(context, session).getPatiently(job.getUid());
            if (JobPhases.isFinished(reply.getJob()) || condition.test(reply)) {
                return reply.getJob();
            }
            reason.observe(reply);
            context.pause().sleep(interval.next());
        }
    }

    private static void cancel(CliContext context, Session session, Job job) {
        try {
            session.call(
                    JobsGrpc.getCancelJobMethod(),
                    CancelJobRequest.newBuilder()
                            .setHeader(session.header(""))
                            .setJob(job.getUid())
                            .setReason("its command ended")
                            .build());
        } catch (SurestateException refused) {
            if (refused.detail().getRetryable()) {
                context.err().println("ssctl: " + job.getName() + " may still be running: " + refused.getMessage());
            }
        }
    }
}
