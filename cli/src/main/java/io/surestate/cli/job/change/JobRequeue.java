package io.surestate.cli.job.change;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequeueJobRequest;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.cli.CliContext;
import io.surestate.cli.ExitCode;
import io.surestate.cli.Warnings;
import io.surestate.cli.connect.ClusterCommand;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.RequestIdOption;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Stops a job and queues it again ({@code ssctl job requeue}). */
@Command(
        description = "Stop a running job, or the running elements of an array, and queue it again.",
        footer = {
            "",
            "The job uses up none of its attempts, and gets its whole time limit again.",
            "",
            "Examples:",
            "  ssctl job requeue train",
            "  ssctl job requeue train --hold"
        })
public final class JobRequeue extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Job name, uid or number.")
    private String job = "";

    @Option(names = "--hold", description = "Keep it from starting again until it is released.")
    private boolean hold;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public JobRequeue(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        RequeueJobRequest request = RequeueJobRequest.newBuilder()
                .setHeader(session.header(mutation.requestId()))
                .setJob(job)
                .setHold(hold)
                .build();
        UpdateJobResponse reply = session.call(JobsGrpc.getRequeueJobMethod(), request);
        Warnings.print(context, reply.getWarningsList());
        Job after = reply.getJob();
        if (Set.of(JobPhase.JOB_PHASE_PENDING, JobPhase.JOB_PHASE_NOMINATED)
                .contains(after.getStatus().getPhase())) {
            context.out()
                    .println(after.getName() + " is not running; it "
                            + (after.getSpec().getHeld() ? "is held until ssctl job release" : "waits in the queue"));
        } else {
            context.out().println(after.getName() + (after.getSpec().getHeld() ? " requeued and held" : " requeued"));
        }
        return ExitCode.DONE;
    }
}
