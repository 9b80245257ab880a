package io.surestate.cli.job.change;

import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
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
        new JobUpdates(context, session, mutation)
                .send(job, UpdateJobRequest.newBuilder().setHeld(held).build(), this::report);
        return ExitCode.DONE;
    }

    private void report(String name, JobPhase phase) {
        boolean started = phase != JobPhase.JOB_PHASE_PENDING;
        context.out()
                .println(name
                        + (held ? " held" : " released")
                        + (held && started ? "; what has started keeps running" : ""));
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
