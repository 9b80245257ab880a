package io.surestate.cli.node;

import io.surestate.api.v1.Telemetry;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the hardware as a tree ({@code ssctl topology show}). */
@Command(
        description = "Show the hardware as a tree: topology domains, nodes, NUMA nodes, devices, links, fabric pools.",
        footer = {
            "",
            "Examples:",
            "  ssctl topology show",
            "  ssctl topology show --live                include device telemetry"
        })
public final class TopologyShow extends ClusterCommand {

    @Option(names = "--live", description = "Include the device telemetry that agents have reported.")
    private boolean live;

    @Mixin
    private final OutputOption output = new OutputOption();

    public TopologyShow(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<NodeLists.Entry> nodes = NodeLists.all(session);
        Map<String, Telemetry> readings = new HashMap<>();
        if (live) {
            TelemetryView.of(session, "").forEach(node -> readings.put(node.getNode(), node.getLast()));
        }
        printer(output)
                .many(
                        "nodes",
                        nodes.stream().map(NodeLists.Entry::resource).toList(),
                        () -> TopologyTree.of(nodes, readings)
                                .with(FabricPoolView.of(
                                        FabricPoolView.list(session),
                                        nodes.stream()
                                                .map(NodeLists.Entry::node)
                                                .toList()))
                                .show());
        return ExitCode.DONE;
    }
}
