package io.surestate.api;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the NVLink domain of a named IMEX channel, for the ledger and for all schedulers. Pure. */
public final class ChannelDomains {
    private ChannelDomains() {}

    /**
     * Returns the domain that further members must join, or an empty name if they may choose. It is the one whose nodes now have the most of
     * these allocations, and of equal ones the first by name. Those that are being released, or are on a lost or draining node, do not count, so
     * that the members can leave a rack.
     *
     * @param nodes finds a node by its name
     */
    public static String of(Stream<Allocation> members, Function<String, Node> nodes) {
        Map<String, Integer> counts = new TreeMap<>();
        members.filter(member -> member.getState() != AllocationState.ALLOCATION_STATE_RELEASING)
                .map(member -> nodes.apply(member.getNode()))
                .filter(node -> node.getStatus().getState() != NodeState.NODE_STATE_LOST
                        && !node.getStatus().getCordon().getDrain())
                .map(node -> Supernodes.nvlinkDomain(node.getSpec()))
                .filter(domain -> !domain.isEmpty())
                .forEach(domain -> counts.merge(domain, 1, Integer::sum));
        return counts.entrySet().stream()
                .reduce((best, next) -> next.getValue() > best.getValue() ? next : best)
                .map(Map.Entry::getKey)
                .orElse("");
    }
}
