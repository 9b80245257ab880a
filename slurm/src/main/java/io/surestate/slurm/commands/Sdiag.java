package io.surestate.slurm.commands;

import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.slurm.ClusterName;
import io.surestate.slurm.options.OptionSyntax;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.report.SchedulerReport;
import java.util.List;
import picocli.CommandLine.Command;

/** Shows what the leader has counted, in the forms of Slurm's sdiag. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "Show the jobs and scheduler cycles that the leader has counted since it was elected.",
            "Options: --json."
        },
        footer = {"", "Example:", "  ssctl slurm sdiag"})
final class Sdiag extends SlurmCommand {
    static final OptionSyntax SYNTAX = new OptionSyntax("all|a cluster|M= json");

    Sdiag(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SYNTAX.parse(words);
        options.requireNoOperands();
        try (Session session = connection.open()) {
            GetQueueResponse queue = session.call(
                    SchedulingGrpc.getGetQueueMethod(),
                    GetQueueRequest.newBuilder().setTenant(session.tenant()).build());
            if (!queue.hasStatistics()) {
                throw CliException.refused("UNSUPPORTED: the leader counts nothing (expected: version 0.6.0 or newer)");
            }
            GetStatusResponse status = session.status();
            SchedulerReport report = new SchedulerReport(
                    queue.getStatistics(),
                    status,
                    context.time().instant().atZone(context.caller().zone()));
            if (options.has("json")) {
                report.json().print("sdiag", ClusterName.of(status.getMeta(), context.environment()), context.out());
            } else {
                context.out().print(report.text());
            }
        }
        return ExitCode.DONE;
    }
}
