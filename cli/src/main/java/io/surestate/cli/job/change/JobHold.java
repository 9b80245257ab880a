package io.surestate.cli.job.change;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.cli.CliContext;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.ClusterCommand;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Holds or releases jobs ({@code ssctl job hold}, {@code ssctl job release}). */
public abstract class JobHold extends ClusterCommand {
    @Parameters(paramLabel = "JOB", description = "Job name, uid or number.")
    private String job = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    private final boolean held;

    private JobHold(CliContext context, Connection connection, boolean held) {
        super(context, connection);
        this.held = held;
    }

    @Override
    protected int execute(Session session) {
        Job updated = session.call(
                        JobsGrpc.getUpdateJobMethod(),
                        UpdateJobRequest.newBuilder()
                                .setHeader(session.header(mutation.requestId()))
                                .setJob(job)
                                .setHeld(held)
                                .build())
                .getJob();
        boolean started = updated.getStatus().getPhase() != JobPhase.JOB_PHASE_PENDING;
        context.out()
                .println(updated.getName()
                        + (held ? " held" : " released")
                        + (held && started ? "; what has started keeps running" : ""));
        return ExitCode.DONE;
    }

    /** Sets the hold. */
    @Command(
            description = "Keep a job, or the remaining elements of an array, from starting.",
            footer = {"", "Examples:", "  ssctl job hold train"})
    public static final class Hold extends JobHold {
        public Hold(CliContext context, Connection connection) {
            super(context, connection, true);
        }
    }

    /** Clears the hold. */
    @Command(
            description = "Let a held job start.",
            footer = {"", "Examples:", "  ssctl job release train"})
    public static final class Release extends JobHold {
        public Release(CliContext context, Connection connection) {
            super(context, connection, false);
        }
    }
}
