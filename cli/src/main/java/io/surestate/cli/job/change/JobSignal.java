package io.surestate.cli.job.change;

import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SignalJobRequest;
import io.surestate.api.v1.SignalTarget;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.Warnings;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.TaskSelector;
import io.surestate.command.input.RequestIdOption;
import io.surestate.statemachine.decision.FeatureLevels;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends a signal to a job's tasks ({@code ssctl job signal}). */
@Command(
        description = "Send a signal to the running tasks of a job or array.",
        footer = {
            "",
            "The main process of each task gets it; in a job of sbatch, the tasks of srun do.",
            "",
            "Examples:",
            "  ssctl job signal train USR1",
            "  ssctl job signal train STOP --all",
            "  ssctl job signal rl/rollout/3 KILL"
        })
public final class JobSignal extends ClusterCommand {

    @Parameters(
            index = "0",
            paramLabel = "JOB",
            description = "Job name, uid or number, or JOB/GROUP/INDEX for one task.")
    private String job = "";

    @Parameters(index = "1", paramLabel = "SIGNAL", description = "Name or number, such as SIGUSR1, usr1 or 10.")
    private String signal = "";

    @Option(names = "--script", description = "In a job of sbatch, signal the script instead of the tasks of srun.")
    private boolean script;

    @Option(names = "--all", description = "Also signal the script, and the descendants of the script or main process.")
    private boolean all;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public JobSignal(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        TaskSelector tasks = TaskSelector.all(job).parsed();
        SignalJobRequest.Builder request = SignalJobRequest.newBuilder()
                .setHeader(session.header(mutation.requestId()))
                .setJob(tasks.job())
                .setSignal(signal);
        if (tasks.index() >= 0) {
            // An older server would signal all tasks.
            session.requireLevel(FeatureLevels.TASK_SIGNALS, "task");
            request.setGroup(tasks.group()).setIndex(tasks.index());
        }
        if (all || script) {
            request.setTarget(all ? SignalTarget.SIGNAL_TARGET_ALL : SignalTarget.SIGNAL_TARGET_SCRIPT);
        }
        UpdateJobResponse reply = session.call(JobsGrpc.getSignalJobMethod(), request.build());
        Warnings.print(context, reply.getWarningsList());
        context.out().println(reply.getJob().getName() + " signalled");
        return ExitCode.DONE;
    }
}
