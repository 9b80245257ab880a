package io.surestate.command.cluster;

import com.google.common.base.Strings;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeFilter;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Fetches all nodes with their usage. */
public final class NodeLists {

    private NodeLists() {}

    /** Pairs a node with its usage. */
    public record Entry(Node node, NodeUsage usage) {
        public Resource resource() {
            return new Resource(node.getName(), (writer, out) -> {
                writer.fields(node, out);
                out.writeFieldName("usage");
                writer.write(usage, out);
            });
        }
    }

    /** Holds the nodes as of a revision, ordered by name. */
    public record Listed(List<Entry> nodes, long revision) {}

    /** Returns all nodes, ordered by name. */
    public static List<Entry> all(Session session) {
        return listed(session).nodes();
    }

    /** Returns some nodes, ordered by name, among which are those with these names. If no name is given or one is unknown, it returns all. */
    public static List<Entry> including(Session session, Set<String> names) {
        String prefix = names.stream().reduce(Strings::commonPrefix).orElse("");
        List<Entry> some = listed(
                        session, NodeFilter.newBuilder().setNamePrefix(prefix).build())
                .nodes();
        long found = some.stream()
                .filter(entry -> names.contains(entry.node().getName()))
                .count();
        return prefix.isEmpty() || found == names.size() ? some : all(session);
    }

    /** Returns all nodes, ordered by name, without their hardware. */
    public static List<Entry> withoutHardware(Session session) {
        return listed(session, NodeFilter.newBuilder().setWithoutHardware(true).build())
                .nodes();
    }

    public static Listed listed(Session session) {
        return listed(session, NodeFilter.getDefaultInstance());
    }

    private static Listed listed(Session session, NodeFilter filter) {
        List<Entry> nodes = new ArrayList<>();
        long revision = 0;
        for (ListNodesResponse reply : session.pages(
                NodesGrpc.getListNodesMethod(),
                page -> ListNodesRequest.newBuilder()
                        .setFilter(filter)
                        .setPage(page)
                        .build(),
                ListNodesResponse::getPage)) {
            for (int i = 0; i < reply.getNodesCount(); i++) {
                nodes.add(new Entry(reply.getNodes(i), reply.getUsages(i)));
            }
            revision = reply.getRevision();
        }
        return new Listed(nodes, revision);
    }
}
