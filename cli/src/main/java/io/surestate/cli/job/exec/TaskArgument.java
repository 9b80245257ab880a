package io.surestate.cli.job.exec;

import io.surestate.api.v1.ExecStart;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.RemoteCommand;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Selects the running task that {@code job exec} and {@code job port-forward} enter. */
final class TaskArgument {
    @Parameters(
            index = "0",
            paramLabel = "JOB[/GROUP/INDEX]",
            description = "Job name, uid or number, optionally with a task. Default: the first running task.")
    private String job = "";

    @Option(names = "--node", paramLabel = "NODE", description = "Use the first running task on this node.")
    private String node = "";

    ExecStart in(Session session) {
        return RemoteCommand.task(session.tenant(), job, node);
    }
}
