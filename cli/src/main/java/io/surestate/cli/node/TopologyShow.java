package io.surestate.cli.node;

import io.surestate.api.v1.DomainSummary;
import io.surestate.api.v1.GetTopologyRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.Telemetry;
import io.surestate.api.v1.TopologySummary;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.cluster.ShownDomains;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the hardware as a tree, and the use of each domain ({@code ssctl topology show}). */
@Command(
        description =
                "Show the hardware as a tree: topology domains, nodes, NUMA nodes, devices, links, fabric pools. A table follows with what is used, reserved, out of service and free in each domain.",
        footer = {
            "",
            "Examples:",
            "  ssctl topology show",
            "  ssctl topology show --summary             only the table of domains",
            "  ssctl topology show --live                include device telemetry"
        })
public final class TopologyShow extends ClusterCommand {

    @Option(names = "--live", description = "Include the device telemetry that agents have reported.")
    private boolean live;

    @Option(
            names = "--summary",
            description = "Show only the table of domains, with the largest gang that would start in each.")
    private boolean summaryOnly;

    @Mixin
    private final OutputOption output = new OutputOption();

    public TopologyShow(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (summaryOnly) {
            return showSummary(session);
        }
        List<NodeLists.Entry> nodes = NodeLists.all(session);
        Map<String, Telemetry> readings = new HashMap<>();
        if (live) {
            TelemetryView.of(session, "").forEach(node -> readings.put(node.getNode(), node.getLast()));
        }
        Optional<TopologySummary> sums = ShownDomains.summary(session);
        printer(output)
                .many(
                        "nodes",
                        nodes.stream().map(NodeLists.Entry::resource).toList(),
                        (writer, out) -> {
                            if (sums.isPresent()) {
                                writer.fields(sums.get(), out);
                            }
                        },
                        () -> tree(
                                        session,
                                        nodes,
                                        readings,
                                        sums.map(ShownDomains::new).orElse(ShownDomains.NONE))
                                + sums.filter(known -> known.getDomainsCount() > 0)
                                        .map(known -> "\n" + DomainTable.show(known))
                                        .orElse(""));
        return ExitCode.DONE;
    }

    private static String tree(
            Session session, List<NodeLists.Entry> nodes, Map<String, Telemetry> readings, ShownDomains domains) {
        return TopologyTree.of(nodes, readings, domains)
                .with(FabricPoolView.of(
                        FabricPoolView.list(session),
                        nodes.stream().map(NodeLists.Entry::node).toList()))
                .show();
    }

    private int showSummary(Session session) {
        TopologySummary sums = summary(session);
        String paths =
                sums.getDomainsList().stream().map(DomainSummary::getPath).collect(Collectors.joining("\n"));
        printer(output).one(Resource.of(paths, sums), () -> DomainTable.show(sums));
        return ExitCode.DONE;
    }

    private static TopologySummary summary(Session session) {
        return session.call(SchedulingGrpc.getGetTopologyMethod(), GetTopologyRequest.getDefaultInstance())
                .getSummary();
    }
}
