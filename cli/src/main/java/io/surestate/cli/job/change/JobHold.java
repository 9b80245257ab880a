package io.surestate.cli.job.change;

import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.job.JobChangeLoop;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Holds or releases jobs ({@code ssctl job hold}, {@code ssctl job release}). */
public abstract class JobHold extends ClusterCommand {
    @Parameters(
            paramLabel = "JOB",
            description = "Job name, uid or number; or elements such as sweep_7 and sweep_[7-9].")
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
        JobChangeLoop.run(context, ElementIds.of(job, mutation), id -> change(session, id));
        return ExitCode.DONE;
    }

    private UpdateJobResponse change(Session session, String id) {
        UpdateJobResponse reply = session.call(
                JobsGrpc.getUpdateJobMethod(),
                UpdateJobRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setJob(id)
                        .setHeld(held)
                        .build());
        boolean started = reply.getJob().getStatus().getPhase() != JobPhase.JOB_PHASE_PENDING;
        context.out()
                .println(reply.getJob().getName()
                        + (held ? " held" : " released")
                        + (held && started ? "; what has started keeps running" : ""));
        return reply;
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
