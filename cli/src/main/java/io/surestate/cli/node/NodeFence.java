package io.surestate.cli.node;

import io.surestate.api.HostRanges;
import io.surestate.api.v1.FenceNodeRequest;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.NodeRequestIds;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ConfirmationPrompt;
import io.surestate.command.input.RequestIdOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Fences powered-off nodes and releases all their allocations immediately ({@code ssctl node fence}). */
@Command(
        description = "Fence powered-off nodes and release all their allocations immediately.",
        footer = {
            "",
            "Fence only a node that is really down: if a task still runs there, two tasks will use the same device or data. A node whose "
                    + "agent responds cannot be fenced.",
            "",
            "Examples:",
            "  ssctl node fence node-17 --powered-off --reason \"taken out of the rack\"",
            "  ssctl node fence node-17 --powered-off --confirm node-17      in a script that switched it off",
            "  ssctl node fence --domain r7 --powered-off"
        })
public final class NodeFence extends ClusterCommand {

    @Mixin
    private final NodeSelection selection = new NodeSelection();

    @Option(
            names = "--powered-off",
            description =
                    "Confirm that the machine is powered off, or permanently isolated from everything its tasks could access. Required.")
    private boolean poweredOff;

    @Option(
            names = "--confirm",
            paramLabel = "NODE",
            description =
                    "Repeat the node, list or domain to skip the prompt. Join several with commas, the nodes first.")
    private String confirm = "";

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to record on the node.")
    private String reason = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public NodeFence(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (!poweredOff) {
            throw CliException.usage("--powered-off: missing (expected: given; switch the machine off first)");
        }
        NodeSelection.Found found = selection.find(context, session);
        if (!confirm.isEmpty() && !confirm.equals(selection.typed())) {
            throw CliException.usage("--confirm: " + confirm + " (expected: " + selection.typed() + ")");
        }
        Map<String, NodeStatus> nodes = statuses(session, found);
        List<String> ids = NodeRequestIds.of(mutation.requestId(), nodes.size());
        if (nodes.size() > 1) {
            requireSilent(nodes);
        }
        if (confirm.isEmpty()) {
            consent(found.describe(List.copyOf(nodes.keySet())));
        }
        List<String> fenced = new ArrayList<>();
        long revision = 0;
        try {
            for (Map.Entry<String, NodeStatus> node : nodes.entrySet()) {
                revision = fence(session, node.getKey(), node.getValue().getEpoch(), ids.get(fenced.size()));
                fenced.add(node.getKey());
            }
        } finally {
            if (!fenced.isEmpty()) {
                context.out().println(found.describe(fenced) + " fenced at revision " + revision);
            }
        }
        return ExitCode.DONE;
    }

    private static Map<String, NodeStatus> statuses(Session session, NodeSelection.Found found) {
        Map<String, NodeStatus> nodes = new LinkedHashMap<>();
        for (String name : found.named()) {
            GetNodeRequest request = GetNodeRequest.newBuilder().setName(name).build();
            nodes.put(
                    name,
                    session.call(NodesGrpc.getGetNodeMethod(), request)
                            .getNode()
                            .getStatus());
        }
        found.members().stream()
                .filter(node -> node.getStatus().getState() != NodeState.NODE_STATE_PLANNED)
                .forEach(node -> nodes.put(node.getName(), node.getStatus()));
        if (nodes.isEmpty()) {
            throw CliException.refused(
                    "ILLEGAL_STATE: --domain: all its nodes are PLANNED (expected: SUSPECTED or LOST)");
        }
        return nodes;
    }

    /** One node that answers shows that the operator is wrong about what is off, so none is fenced. */
    private static void requireSilent(Map<String, NodeStatus> nodes) {
        List<String> answering = nodes.entrySet().stream()
                .filter(node -> node.getValue().getState() == NodeState.NODE_STATE_READY)
                .map(Map.Entry::getKey)
                .toList();
        if (!answering.isEmpty()) {
            throw CliException.refused(
                    "ILLEGAL_STATE: state of " + HostRanges.of(answering)
                            + ": READY (expected: SUSPECTED or LOST; a node whose agent answers is not powered off, so nothing was fenced)");
        }
    }

    /** The request has the epoch that the operator saw, so that a delayed one cannot fence a machine that has rejoined. */
    private long fence(Session session, String name, long epoch, String requestId) {
        return session.call(
                        NodesGrpc.getFenceNodeMethod(),
                        FenceNodeRequest.newBuilder()
                                .setHeader(session.header(requestId))
                                .setName(name)
                                .setPoweredOff(true)
                                .setReason(reason)
                                .setExpectedEpoch(epoch)
                                .build())
                .getRevision();
    }

    private void consent(String subject) {
        new ConfirmationPrompt(context)
                .require(
                        "Everything that " + subject
                                + " holds will be given to others. If anything still runs there, two tasks "
                                + "will use the same devices and data.",
                        selection.typed(),
                        "--confirm NODE");
    }
}
