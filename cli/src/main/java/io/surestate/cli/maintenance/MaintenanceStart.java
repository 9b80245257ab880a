package io.surestate.cli.maintenance;

import io.surestate.api.Words;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.Node;
import io.surestate.cli.node.NodeSelection;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.DomainOption;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts a rolling maintenance ({@code ssctl maintenance start}). */
@Command(
        description = "Run the repair hook on nodes or racks, a few at a time, as their jobs end.",
        footer = {
            "",
            "Each batch empties, runs the repair hook of its agents, passes its checks and returns. The maintenance stops at the first batch that comes back unhealthy.",
            "",
            "Examples:",
            "  ssctl maintenance start driver-590 --level nvlink --max-unavailable 4",
            "  ssctl maintenance start firmware --domain r7,r8 --move-jobs --deadline 3d",
            "  ssctl maintenance start kernel 'cpu[001-200]' --max-unavailable 10 --wait"
        })
public final class MaintenanceStart extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = MaintenanceCalls.NAME)
    private String name = "";

    @Parameters(
            index = "1..*",
            paramLabel = "NODE",
            arity = "0..*",
            description =
                    "Node names, or lists such as gpu[01-16]. Default: all nodes that are in a domain of --level.")
    private List<String> nodes = new ArrayList<>();

    @Mixin
    private final DomainOption domains = new DomainOption();

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description =
                    "The nodes of each domain of this level, such as nvlink or rack, form one batch. Default: the innermost"
                            + " level if domains are named, and otherwise each node is a batch.")
    private String level = "";

    @Mixin
    private final PaceOptions pace = new PaceOptions();

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Shown on the cordons, and passed to the repair hook.")
    private String reason = "";

    @Option(names = "--wait", description = MaintenanceWait.OPTION)
    private boolean wait;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public MaintenanceStart(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (nodes.isEmpty() && !domains.isGiven() && level.isBlank()) {
            throw CliException.usage("NODE: missing (expected: names of nodes, --domain or --level)");
        }
        Maintenance.Builder maintenance = Maintenance.newBuilder().setName(name).setReason(reason);
        List<String> names =
                nodes.stream().flatMap(list -> named(list).stream()).toList();
        pace.applyTo(maintenance, context.time().millis());
        NodeSelection.Found found = NodeSelection.find(context, session, names, domains);
        List<Node> members = found.members();
        maintenance.addAllNodes(found.named());
        members.forEach(member -> maintenance.addNodes(member.getName()));
        maintenance.setLevel(level.isBlank() ? innermostLevel(members) : level.strip());
        MaintenanceCalls calls = new MaintenanceCalls(session, name);
        calls.create(maintenance, mutation.requestId());
        context.out().println(plan(calls.get()));
        if (wait) {
            new MaintenanceWait(context, calls).run();
        }
        return ExitCode.DONE;
    }

    /** An empty word, as from a variable that is not set, must not stand for all nodes of the level. */
    static List<String> named(String list) {
        List<String> names =
                Values.hosts("NODE", list).stream().map(String::strip).toList();
        if (names.isEmpty()) {
            throw CliException.usage("NODE: empty (expected: a name, or a list such as gpu[01-16])");
        }
        return names;
    }

    /** Returns the innermost level that all these nodes have, or an empty text. */
    private static String innermostLevel(List<Node> members) {
        return members.stream()
                .limit(1)
                .flatMap(MaintenanceStart::levels)
                .filter(one -> members.stream().allMatch(node -> levels(node).anyMatch(one::equals)))
                .reduce("", (outer, inner) -> inner);
    }

    private static Stream<String> levels(Node node) {
        return node.getSpec().getDomainsList().stream().map(Domain::getLevel);
    }

    private static String plan(Maintenance started) {
        int batches = started.getStatus().getBatchesCount();
        return "maintenance " + started.getName() + " started: "
                + Words.counted(Maintenances.nodes(started).count(), "node") + " in " + batches
                + (batches == 1 ? " batch, " : " batches, ") + started.getMaxUnavailable() + " at a time";
    }
}
