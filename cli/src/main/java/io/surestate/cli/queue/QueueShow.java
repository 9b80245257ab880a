package io.surestate.cli.queue;

import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows tenants and the next jobs ({@code ssctl queue}). */
@Command(
        description = "Show each tenant's use and fair share, and which jobs start next and when.",
        footer = {
            "",
            "SHARE is the tenant's dominant share of the cluster in the recent past; TARGET SHARE is what its weight gives it among the tenants with jobs. OWED is the unused part of its guarantee that queued jobs request.",
            "",
            "Examples:",
            "  ssctl queue",
            "  ssctl queue --tenant vision --limit 100"
        })
public final class QueueShow extends ClusterCommand {
    @Option(names = "--limit", paramLabel = "N", description = "Jobs to list, 0 to 500. Default: 20.")
    private int limit = 20;

    @Option(
            names = "--complete",
            description =
                    "Wait for the present order and for every reason, as all formats but the table do. On a large cluster, that can take some seconds.")
    private boolean complete;

    @Mixin
    private final OutputOption output = new OutputOption();

    public QueueShow(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        GetQueueResponse queue = session.call(
                SchedulingGrpc.getGetQueueMethod(),
                GetQueueRequest.newBuilder()
                        .setTenant(session.tenant())
                        .setLimit(limit)
                        .setAllowPartial(!complete && output.format() == OutputFormat.TABLE)
                        .build());
        if (output.format() == OutputFormat.NAME) {
            queue.getJobsList().forEach(job -> context.out().println(job.getName()));
            queue.getRegionJobsList().forEach(job -> context.out().println(job.getName()));
        } else {
            printer(output).one(Resource.of("queue", queue), () -> QueueView.show(queue, Ages.of(session.status())));
        }
        return ExitCode.DONE;
    }
}
