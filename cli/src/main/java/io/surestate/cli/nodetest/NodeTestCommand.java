package io.surestate.cli.nodetest;

import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationFilter;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.GetNodeResponse;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListAllocationsRequest;
import io.surestate.api.v1.ListAllocationsResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.DomainOption;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.cluster.UnregisteredNodes;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ContainerValues;
import io.surestate.command.input.Durations;
import io.surestate.command.input.Submitter;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HostList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Tests what tasks can use on nodes ({@code ssctl node test}). */
@Command(
        description = "Run a short job on each node, and compare what it can use with what the node offers.",
        footer = {
            "",
            "It checks devices, the driver's library, RDMA ports, locked and shared memory, and NUMA nodes. The job is an ordinary one of yours, and takes the devices that are free. Each difference is printed with its remedy, and the exit code is then 1. -o name prints the nodes that failed. Without --image it also warns of settings of the host that break container steps or ssh to nodes; a warning fails no node.",
            "",
            "With --pairs it runs your command, usually a collective, on pairs of whole nodes instead. It then pairs each suspect with a node that passed, and names those that fail or are far slower twice. If the command prints the bus bandwidth as nccl-tests does, that is compared too. The exit code is 1 unless all nodes pass.",
            "",
            "Cordoned and drained nodes are not tested, unless an admin names their domain or gives --include-cordoned. They stay closed to other jobs.",
            "",
            "Examples:",
            "  ssctl node test gpu-1",
            "  ssctl node test 'gpu-[01-16]' --image nvcr.io/nvidia/pytorch:25.01-py3",
            "  ssctl node test --domain r7 --expect-devices gpu:gb200:4",
            "  ssctl node test --pairs --domain-of gpu-1 --min-bandwidth 360GB/s -- /shared/bin/all-reduce",
            "  ssctl node test --pairs 'gpu-[01-16]' --cordon -- /shared/bin/all-reduce"
        })
public final class NodeTestCommand extends ClusterCommand {
    private static final int NODES_MAX = 1_000;
    private static final Duration WAIT_MAX = Duration.ofDays(1);

    @Parameters(
            arity = "0..*",
            paramLabel = "NODES",
            description =
                    "Node names, or lists such as gpu-[01-16],cpu-1; at most 1,000 nodes. With --pairs, the command, after --.")
    private List<String> lists = List.of();

    @Option(names = "--image", paramLabel = "IMAGE", description = "Test a task in this image, which needs /bin/sh.")
    private Optional<String> image = Optional.empty();

    @Option(
            names = "--image-pull-secret",
            paramLabel = "NAME",
            description = "Secret with credentials for the image's registry; may be repeated.")
    private List<String> pullSecrets = List.of();

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description =
                    "How long the jobs may take, with queueing and pulling, or with --pairs until they start; 1s to 1d. Default: 2m, or 15m with --image.")
    private Optional<String> wait = Optional.empty();

    @Option(
            names = "--pairs",
            arity = "0..1",
            paramLabel = "NODES",
            description =
                    "Run the command on pairs of these nodes, or of those of the domains, to find the faulty ones; may be repeated.")
    private List<String> pairs = List.of();

    @Option(
            names = "--time-limit",
            paramLabel = "DURATION",
            description = "With --pairs: a run that takes longer has failed; 1s to 1d. Default: 5m.")
    private Optional<String> timeLimit = Optional.empty();

    @Option(
            names = "--cordon",
            description = "With --pairs: cordon the faulty nodes, within the cluster's drainPercent.")
    private boolean cordon;

    @Option(
            names = "--include-cordoned",
            description =
                    "Test the named nodes even if they are cordoned or drained, as is done for those of a domain. Needs the role admin.")
    private boolean includeCordoned;

    @Option(
            names = "--expect-devices",
            paramLabel = "KIND[:MODEL]:COUNT",
            split = ",",
            description =
                    "Fail a node unless it has exactly that many, such as gpu:8 or gpu:h100:8; may be repeated. Default: without --pairs, warn of a node that has fewer devices than its peers.")
    private List<String> expectedDevices = List.of();

    @Option(
            names = "--min-bandwidth",
            paramLabel = "RATE",
            description =
                    "With --pairs: a run with less bus bandwidth is slow, such as 360GB/s or 400Gbps. Default: compare the pairs with each other.")
    private Optional<String> minBandwidth = Optional.empty();

    @Mixin
    private final DomainOption domains = new DomainOption();

    @Spec
    private CommandSpec model = CommandSpec.create();

    @Mixin
    private final OutputOption output = new OutputOption();

    public NodeTestCommand(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (image.isEmpty() && !pullSecrets.isEmpty()) {
            throw CliException.usage("--image-pull-secret: given (expected: only with --image)");
        }
        ProbeJob.Options options = new ProbeJob.Options(
                image.map(text -> ContainerValues.image("--image", text, Submitter.of(context, "ssctl")))
                        .orElse(""),
                pullSecrets,
                limit());
        if (model.commandLine().getParseResult().hasMatchedOption("--pairs")) {
            return inPairs(session, options);
        }
        refuseWithoutPairs("--cordon", cordon);
        refuseWithoutPairs("--time-limit", timeLimit.isPresent());
        refuseWithoutPairs("--min-bandwidth", minBandwidth.isPresent());
        Selection selection = select(session, lists);
        DeviceInventory inventory = selection.inventory();
        List<TestedNode> nodes = read(session, inventory.tested());
        List<NodeResult> probed = new ProbeRuns(context, session, selection.privileges(session), options).run(nodes);
        List<NodeResult> results = IntStream.range(0, nodes.size())
                .mapToObj(i -> probed.get(i).with(inventory.check(nodes.get(i).node())))
                .toList();
        List<Resource> shown = results.stream()
                .filter(result -> output.format() != OutputFormat.NAME || !result.passed())
                .map(NodeResult::resource)
                .toList();
        printer(output).many("nodes", shown, () -> NodeResult.text(results));
        return results.stream().allMatch(NodeResult::passed) ? ExitCode.DONE : ExitCode.REFUSED;
    }

    private static void refuseWithoutPairs(String option, boolean given) {
        if (given) {
            throw CliException.usage(option + ": given (expected: only with --pairs)");
        }
    }

    private int inPairs(Session session, ProbeJob.Options options) {
        if (lists.isEmpty()) {
            throw CliException.usage("COMMAND: missing (expected: a program and its arguments after --)");
        }
        List<String> arguments = model.commandLine().getParseResult().originalArgs();
        if (arguments.indexOf("--") != arguments.size() - lists.size() - 1) {
            throw CliException.usage(
                    Names.message("COMMAND", lists.get(0), "one after --, and nodes as in --pairs gpu-1,gpu-2"));
        }
        Duration limit = duration("--time-limit", timeLimit, Duration.ofMinutes(5));
        OptionalDouble least = minBandwidth.stream()
                .mapToDouble(text -> BusBandwidth.parse("--min-bandwidth", text))
                .findAny();
        Selection selection =
                select(session, pairs.stream().filter(list -> !list.isEmpty()).toList());
        DeviceInventory inventory = selection.inventory();
        if (inventory.tested().size() < 2) {
            throw CliException.usage(
                    Names.message("--pairs", String.join(",", inventory.tested()), "at least two nodes"));
        }
        List<TestedNode> nodes = read(session, inventory.tested());
        Privileges privileges = selection.privileges(session);
        Map<String, Object> peerKeys = new LinkedHashMap<>();
        nodes.stream()
                .filter(node ->
                        PairOutcome.withoutRun(node, inventory, privileges).isEmpty())
                .forEach(node -> peerKeys.put(node.name(), node.peerKey()));
        PairSearch search = new PairSearch(List.copyOf(peerKeys.keySet()), peerKeys::get, least);
        Set<String> cordoned = nodes.stream()
                .filter(TestedNode::isCordoned)
                .map(TestedNode::name)
                .collect(Collectors.toSet());
        new PairRuns(context, session, privileges, options, lists, limit).run(search, cordoned);
        List<PairOutcome> found = nodes.stream()
                .map(node -> PairOutcome.withoutRun(node, inventory, privileges)
                        .orElseGet(() -> PairOutcome.of(node, search)))
                .toList();
        List<PairOutcome> outcomes = cordon ? new FaultyNodeCordon(context, session).apply(found) : found;
        List<Resource> shown = outcomes.stream()
                .filter(outcome ->
                        output.format() != OutputFormat.NAME || outcome.result().isBad())
                .map(PairOutcome::resource)
                .toList();
        printer(output).many("nodes", shown, () -> PairOutcome.text(outcomes));
        return outcomes.stream().allMatch(outcome -> outcome.result() == PairSearch.Result.PASSED)
                ? ExitCode.DONE
                : ExitCode.REFUSED;
    }

    private Duration limit() {
        return duration("--wait", wait, Duration.ofMinutes(image.isPresent() ? 15 : 2));
    }

    private static Duration duration(String option, Optional<String> given, Duration byDefault) {
        Duration limit = given.map(text -> Durations.of(option, text)).orElse(byDefault);
        if (limit.toSeconds() < 1 || limit.compareTo(WAIT_MAX) > 0) {
            throw CliException.usage(Names.message(option, given.orElse(""), "1s to 1d"));
        }
        return limit;
    }

    private static Set<String> names(List<String> lists) {
        Set<String> names = new LinkedHashSet<>();
        for (String list : lists) {
            try {
                names.addAll(HostList.expand(list));
            } catch (HardwareException malformed) {
                throw CliException.usage(
                        Names.message("NODES", list, "at most " + NODES_MAX + " names, as in gpu-[01-16],cpu-1"));
            }
            requireFew(names);
        }
        return names;
    }

    private static void requireFew(Set<String> names) {
        if (names.size() > NODES_MAX) {
            throw CliException.usage("NODES: " + names.size() + " nodes (expected: at most " + NODES_MAX + ")");
        }
    }

    /** Holds the selected nodes, and those among them that are tested even if they are cordoned. */
    private record Selection(DeviceInventory inventory, Set<String> despiteCordon) {
        Privileges privileges(Session session) {
            return Privileges.of(session, despiteCordon);
        }
    }

    /** Selects the nodes of the lists and of the domains. */
    private Selection select(Session session, List<String> hostLists) {
        if (hostLists.isEmpty() && !domains.isGiven()) {
            throw CliException.usage("NODES: missing (expected: names, --domain or --domain-of)");
        }
        List<ExpectedDevices> expected =
                expectedDevices.stream().map(ExpectedDevices::parse).toList();
        Set<String> names = names(hostLists);
        List<Node> cluster =
                NodeLists.all(session).stream().map(NodeLists.Entry::node).toList();
        List<Node> members = domains.among(cluster);
        List<String> inDomains = members.stream().map(Node::getName).toList();
        names.addAll(inDomains);
        for (Node node : UnregisteredNodes.beside(members, cluster)) {
            if (names.add(node.getName())) {
                context.err()
                        .println("ssctl: " + node.getName()
                                + " is included, since a fault keeps it from naming its NVLink domain");
            }
        }
        requireFew(names);
        return new Selection(
                new DeviceInventory(expected, cluster, names), Set.copyOf(includeCordoned ? names : inDomains));
    }

    private List<TestedNode> read(Session session, Set<String> names) {
        return names.stream()
                .map(name -> read(session, name, image.isPresent()))
                .toList();
    }

    private static TestedNode read(Session session, String name, boolean image) {
        GetNodeResponse node = session.call(
                NodesGrpc.getGetNodeMethod(),
                GetNodeRequest.newBuilder().setName(name).build());
        List<Allocation> allocations = new ArrayList<>();
        session.pages(
                        LedgerGrpc.getListAllocationsMethod(),
                        page -> ListAllocationsRequest.newBuilder()
                                .setFilter(AllocationFilter.newBuilder().setNode(name))
                                .setPage(page)
                                .build(),
                        ListAllocationsResponse::getPage)
                .forEach(page -> allocations.addAll(page.getAllocationsList()));
        return TestedNode.of(node.getNode(), node.getUsage(), allocations, image);
    }
}
