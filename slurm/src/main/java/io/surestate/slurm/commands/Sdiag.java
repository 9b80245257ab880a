package io.surestate.slurm.commands;

import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.slurm.ClusterName;
import io.surestate.slurm.options.SdiagOption;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.report.SchedulerReport;
import java.util.List;
import picocli.CommandLine.Command;

/** Shows what the leader has counted, in the forms of Slurm's sdiag. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"Show the jobs and scheduler cycles that the leader has counted since it was elected."},
        footer = {"", "Example:", "  ssctl slurm sdiag"})
final class Sdiag extends SlurmCommand {

    Sdiag(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", SdiagOption.SYNTAX.mainOptions()) + ".");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SdiagOption.SYNTAX.parse(words);
        options.requireNoOperands();
        try (Session session = connection.open()) {
            GetQueueResponse queue = session.call(
                    SchedulingGrpc.getGetQueueMethod(),
                    GetQueueRequest.newBuilder().setTenant(session.tenant()).build());
            GetStatusResponse status = session.status();
            SchedulerReport report = new SchedulerReport(
                    queue.getStatistics(),
                    status,
                    context.time().instant().atZone(context.caller().zone()));
            if (options.has(SdiagOption.JSON)) {
                report.json().print("sdiag", ClusterName.of(status::getMeta, context.environment()), context.out());
            } else {
                context.out().print(report.text());
            }
        }
        return ExitCode.DONE;
    }
}
