package io.surestate.cli.nodetest;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.Closures;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.GetResourceRequest;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Cordons the faulty nodes of a test, or none if more nodes would then be cordoned than {@code drainPercent} allows. */
record FaultyNodeCordon(CliContext context, Session session) {
    List<PairOutcome> apply(List<PairOutcome> outcomes) {
        Set<String> closed = new TreeSet<>();
        outcomes.stream().filter(one -> one.result().isBad()).forEach(one -> closed.add(one.node()));
        if (closed.isEmpty()) {
            return outcomes;
        }
        List<Node> nodes = new ArrayList<>();
        session.pages(
                        NodesGrpc.getListNodesMethod(),
                        page -> ListNodesRequest.newBuilder().setPage(page).build(),
                        ListNodesResponse::getPage)
                .forEach(page -> nodes.addAll(page.getNodesList()));
        nodes.removeIf(node -> node.getStatus().getState() == NodeState.NODE_STATE_PLANNED);
        Set<String> before = nodes.stream()
                .filter(node -> node.getStatus().hasCordon())
                .map(Node::getName)
                .collect(Collectors.toSet());
        // Any other closure would end without the fault being mended.
        Set<String> named = nodes.stream()
                .filter(node ->
                        Closures.requestedBy(node.getStatus(), "", false).isPresent())
                .map(Node::getName)
                .collect(Collectors.toSet());
        closed.stream()
                .filter(named::contains)
                .forEach(node -> context.err().println("ssctl: " + node + " keeps the cordon that it has"));
        boolean closesMore = !before.containsAll(closed);
        closed.addAll(before);
        long most = NodeLimits.share(nodes.size(), drainPercent());
        if (closesMore && closed.size() > most) {
            context.err()
                    .println("ssctl: no node was cordoned, since " + closed.size()
                            + " would then be and drainPercent allows " + most
                            + "; use ssctl node cordon if they are all faulty");
            return outcomes;
        }
        return outcomes.stream()
                .map(one -> one.result().isBad() && !named.contains(one.node()) ? cordon(one) : one)
                .toList();
    }

    private int drainPercent() {
        ClusterSettings settings = session.call(
                        ConfigurationGrpc.getGetResourceMethod(),
                        GetResourceRequest.newBuilder()
                                .setKind("settings")
                                .setName("cluster")
                                .build())
                .getResource()
                .getSettings();
        return settings.hasDrainPercent() ? settings.getDrainPercent() : NodeLimits.DRAIN_PERCENT_DEFAULT;
    }

    /** A refusal must not cost the user the result of the test. */
    private PairOutcome cordon(PairOutcome outcome) {
        try {
            session.call(
                    NodesGrpc.getCordonNodeMethod(),
                    CordonNodeRequest.newBuilder()
                            .setHeader(session.header(""))
                            .setName(outcome.node())
                            .setReason("ssctl node test --pairs: " + outcome.finding())
                            .build());
            return outcome.asCordoned();
        } catch (SurestateException refused) {
            context.err()
                    .println("ssctl: " + outcome.node() + " was not cordoned: "
                            + refused.detail().getMessage());
            return outcome;
        }
    }
}
