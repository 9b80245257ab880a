package io.surestate.cli.node;

import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.ReadOptions;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchRequest;
import io.surestate.cli.watch.WatchLoop;
import io.surestate.cli.watch.WatchOption;
import io.surestate.client.WatchBatch;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.cluster.ShownDomains;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Sizes;
import io.surestate.command.output.Table;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists nodes and their free resources ({@code ssctl node list}). */
@Command(
        description = "List nodes and their free resources.",
        footer = {
            "",
            "Examples:",
            "  ssctl node list",
            "  ssctl node list -w                        the list, then a line for each change"
        })
public final class NodeList extends ClusterCommand {

    @Mixin
    private final WatchOption watch = new WatchOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public NodeList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        NodeLists.Listed listed = NodeLists.listed(session);
        List<NodeLists.Entry> nodes = listed.nodes();
        Printer printer = printer(output);
        if (watch.enabled()) {
            follow(session, listed, printer);
        } else if (nodes.isEmpty() && output.format() == OutputFormat.TABLE) {
            context.err()
                    .println(
                            "No nodes. To add one, start surestate-agent on it. If an agent runs already, its log says why it cannot register; see docs/operate/troubleshooting.md.");
        } else {
            printer.many(
                    "nodes",
                    nodes.stream().map(NodeLists.Entry::resource).toList(),
                    () -> table(nodes, domains(session, nodes)).toString());
        }
        if (output.format() == OutputFormat.TABLE && !watch.enabled()) {
            RefusedAgents.of(session)
                    .forEach(refused -> context.err()
                            .println("Refused as node " + refused.getNode() + ": " + RefusedAgents.summary(refused)));
        }
        return ExitCode.DONE;
    }

    private void follow(Session session, NodeLists.Listed listed, Printer printer) {
        ShownDomains domains =
                output.format() == OutputFormat.TABLE ? domains(session, listed.nodes()) : ShownDomains.NONE;
        Table table = table(listed.nodes(), domains);
        if (output.format() == OutputFormat.TABLE) {
            context.out().print(table);
            context.out().flush();
        } else {
            listed.nodes().forEach(entry -> printer.next(entry.resource(), () -> ""));
        }
        WatchFilter nodes = WatchFilter.newBuilder().setNodes(true).build();
        WatchRequest request = WatchRequest.newBuilder()
                .setFromRevision(listed.revision())
                .setFilter(nodes)
                .build();
        WatchLoop watchLoop = new WatchLoop(context, session);
        watchLoop.each(
                request,
                batch -> batch.events().stream().filter(WatchEvent::hasNode).forEach(event -> {
                    NodeUsage usage = watchLoop.retry(() -> usage(session, batch, event.getNode()));
                    NodeLists.Entry entry = new NodeLists.Entry(event.getNode(), usage);
                    printer.next(
                            entry.resource(),
                            () -> table.line(cells(entry, domains).toArray()));
                }));
    }

    /** Node events do not include usage. */
    private static NodeUsage usage(Session session, WatchBatch batch, Node node) {
        GetNodeRequest request = GetNodeRequest.newBuilder()
                .setRead(ReadOptions.newBuilder().setMinRevision(batch.revision()))
                .setName(node.getName())
                .build();
        return session.call(NodesGrpc.getGetNodeMethod(), request).getUsage();
    }

    private static ShownDomains domains(Session session, List<NodeLists.Entry> nodes) {
        return ShownDomains.of(
                session, nodes.stream().map(NodeLists.Entry::node).toList());
    }

    private static Table table(List<NodeLists.Entry> nodes, ShownDomains domains) {
        Table table = new Table("NAME", "STATE", "CPU FREE", "MEMORY FREE", "DEVICES FREE", "ALLOCATIONS", "TOPOLOGY");
        nodes.forEach(entry -> table.row(cells(entry, domains).toArray()));
        return table;
    }

    private static List<Object> cells(NodeLists.Entry entry, ShownDomains domains) {
        NodeUsage usage = entry.usage();
        return List.of(
                entry.node().getName(),
                NodeText.condition(entry.node()),
                NodeText.cores(usage.getCpuMillicoresFree()) + " of " + NodeText.cores(usage.getCpuMillicoresTotal()),
                Sizes.about(usage.getMemoryBytesFree()) + " of " + Sizes.about(usage.getMemoryBytesTotal()),
                NodeText.usableDevices(entry.node(), usage) + " of " + usage.getDevicesTotal(),
                usage.getAllocations(),
                NodeText.location(entry.node(), domains.names())
                        + (domains.isMostlyDue(entry.node()) ? " (due for service)" : ""));
    }
}
