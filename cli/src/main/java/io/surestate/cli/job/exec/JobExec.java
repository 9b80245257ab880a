package io.surestate.cli.job.exec;

import io.surestate.api.v1.ExecStart;
import io.surestate.command.CliContext;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.RemoteCommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a command inside a running task ({@code ssctl job exec}). */
@Command(
        description = {
            "Run a command inside a running task, sharing its working directory, environment, cores, memory, devices and container.",
            "Exits with the command's code, or 128 + n for signal n. The command is terminated when the task or ssctl exits."
        },
        footer = {
            "",
            "Examples:",
            "  ssctl job exec train -- nvidia-smi",
            "  ssctl job exec train/main/3 -it -- bash",
            "  tar c src | ssctl job exec train -i -- tar x",
            "  ssctl job exec train --node node-17 -- env"
        })
public final class JobExec extends ClusterCommand {

    @Mixin
    private final TaskArgument target = new TaskArgument();

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "Program and arguments, after --.")
    private List<String> command = List.of();

    @Option(
            names = {"-i", "--stdin"},
            description = "Forward standard input. Default: no input.")
    private boolean input;

    @Option(
            names = {"-t", "--tty"},
            description = "Allocate a terminal; this merges standard output and standard error.")
    private boolean terminal;

    public JobExec(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ExecStart task = target.in(session);
        return new RemoteCommand(context, session).run(task, command, input, terminal);
    }
}
