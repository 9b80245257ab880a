package io.surestate.cli.node;

import io.surestate.api.v1.NodeTelemetry;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.OutputClosedException;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows node and device telemetry ({@code ssctl node top}). */
@Command(
        description = "Show telemetry of all nodes, or of one node's devices: mean and maximum over the last minute.",
        footer = {
            "",
            "Examples:",
            "  ssctl node top",
            "  ssctl node top node-17 -w                 its devices, again every 5 s"
        })
public final class NodeTop extends ClusterCommand {
    private static final Duration REST = Duration.ofSeconds(5);

    @Parameters(paramLabel = "NODE", arity = "0..1", description = "Node name. Default: all nodes.")
    private String name = "";

    @Option(
            names = {"-w", "--watch"},
            description = "Refresh every 5 s until interrupted.")
    private boolean watch;

    @Mixin
    private final OutputOption output = new OutputOption();

    public NodeTop(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (watch) {
            context.caller().attach();
        }
        show(session);
        while (watch && !Thread.currentThread().isInterrupted()) {
            context.pause().sleep(REST);
            context.out().println();
            OutputClosedException.throwIfClosed(context.out());
            show(session);
        }
        return ExitCode.DONE;
    }

    private void show(Session session) {
        List<NodeTelemetry> nodes = TelemetryView.of(session, name);
        if (nodes.isEmpty() && !name.isEmpty()) {
            throw CliException.refused("NOT_FOUND: node: " + name
                    + " (expected: a node whose agent has reported telemetry to the current leader)");
        }
        printer(output)
                .messages(
                        "nodes",
                        nodes,
                        NodeTelemetry::getNode,
                        () -> name.isEmpty()
                                ? TelemetryView.nodes(nodes).toString()
                                : TelemetryView.nodes(nodes) + "\n" + TelemetryView.devices(nodes.get(0)));
        context.out().flush();
    }
}
