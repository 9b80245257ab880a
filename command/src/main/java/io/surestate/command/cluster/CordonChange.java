package io.surestate.command.cluster;

import io.surestate.api.Words;
import io.surestate.api.node.Closures;
import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.CordonNodeResponse;
import io.surestate.api.v1.CordonNodesRequest;
import io.surestate.api.v1.CordonNodesResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.api.v1.UncordonNodeResponse;
import io.surestate.api.v1.UncordonNodesRequest;
import io.surestate.client.SurestateException;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import java.util.List;
import java.util.Optional;

/** Cordons, drains or opens nodes, all in one commit. */
public record CordonChange(boolean closes, boolean drain, String reason, long deadlineMillis, String owner) {
    public static CordonChange cordon(String reason) {
        return new CordonChange(true, false, reason, 0, "");
    }

    public static CordonChange drain(String reason, long deadlineMillis) {
        return new CordonChange(true, true, reason, deadlineMillis, "");
    }

    /** Returns the change that ends a drain, or else a cordon. */
    public static CordonChange open(boolean drained) {
        return new CordonChange(false, drained, "", 0, "");
    }

    /** Returns this change for the closure of a program or a domain. */
    public CordonChange ownedBy(String other) {
        return new CordonChange(closes, drain, reason, deadlineMillis, other);
    }

    /** Learns of each node that has accepted the change. */
    public interface Listener {
        void changed(Node node, long revision);
    }

    /**
     * Makes the change, and then throws if a node has refused it.
     *
     * @param requestId is generated if it is empty
     */
    public void apply(Session session, List<String> nodes, String requestId, Optional<Listener> listener) {
        apply(session, nodes, nodes, requestId, listener);
    }

    /** Does the same for words that name nodes or domains, and that stand for these nodes. */
    public void apply(
            Session session, List<String> words, List<String> nodes, String requestId, Optional<Listener> listener) {
        RequestHeader header = session.header(requestId);
        if (nodes.size() <= 1 && words.equals(nodes)) {
            nodes.forEach(node -> alone(session, node, header, listener));
            return;
        }
        CordonNodesResponse reply = together(session, words, header);
        listener.ifPresent(present -> report(session, nodes, reply, present));
        if (reply.hasFirstRefusal()) {
            ErrorDetail first = reply.getFirstRefusal();
            throw CliException.refused(first.getCode().name().replace("ERROR_CODE_", "") + ": " + first.getMessage()
                    + "; " + Words.counted(reply.getRefused(), "node") + " refused the change, and "
                    + reply.getAccepted() + " accepted it");
        }
    }

    private CordonNodesResponse together(Session session, List<String> nodes, RequestHeader header) {
        if (!closes) {
            return session.call(
                    NodesGrpc.getUncordonNodesMethod(),
                    UncordonNodesRequest.newBuilder()
                            .setHeader(header)
                            .addAllNodes(nodes)
                            .setOwner(owner)
                            .setDrain(drain)
                            .build());
        }
        return session.call(
                NodesGrpc.getCordonNodesMethod(),
                CordonNodesRequest.newBuilder()
                        .setHeader(header)
                        .addAllNodes(nodes)
                        .setReason(reason)
                        .setOwner(owner)
                        .setDrain(drain)
                        .setDeadlineAfterMillis(deadlineMillis)
                        .build());
    }

    /** The reply has only counts, so the nodes show which of them accepted the change. */
    private void report(Session session, List<String> nodes, CordonNodesResponse reply, Listener listener) {
        for (String node : nodes) {
            node(session, node)
                    .filter(found -> reply.getRefused() == 0 || closes == hasRequestedClosure(found.getStatus()))
                    .ifPresent(found -> listener.changed(found, reply.getRevision()));
        }
    }

    private static boolean hasRequestedClosure(NodeStatus status) {
        return Closures.of(status).stream().anyMatch(Closures::isRequested);
    }

    /** Returns a node, or empty if it is unknown. */
    public static Optional<Node> node(Session session, String node) {
        try {
            return Optional.of(session.call(
                            NodesGrpc.getGetNodeMethod(),
                            GetNodeRequest.newBuilder().setName(node).build())
                    .getNode());
        } catch (SurestateException refused) {
            if (refused.code() != ErrorCode.ERROR_CODE_NOT_FOUND) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    private void alone(Session session, String node, RequestHeader header, Optional<Listener> listener) {
        if (closes) {
            CordonNodeResponse reply = session.call(
                    NodesGrpc.getCordonNodeMethod(),
                    CordonNodeRequest.newBuilder()
                            .setHeader(header)
                            .setName(node)
                            .setReason(reason)
                            .setOwner(owner)
                            .setDrain(drain)
                            .setDeadlineAfterMillis(deadlineMillis)
                            .build());
            listener.ifPresent(present -> present.changed(reply.getNode(), reply.getRevision()));
        } else {
            UncordonNodeResponse reply = session.call(
                    NodesGrpc.getUncordonNodeMethod(),
                    UncordonNodeRequest.newBuilder()
                            .setHeader(header)
                            .setName(node)
                            .setOwner(owner)
                            .setDrain(drain)
                            .build());
            listener.ifPresent(present -> present.changed(reply.getNode(), reply.getRevision()));
        }
    }
}
