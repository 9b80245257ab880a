package io.surestate.server.subsystem.node.telemetry;

import io.surestate.api.v1.Domain;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Estimates which innermost topology domains have a saturated uplink, from the NIC use of their nodes, with hysteresis.
 * Only the scheduler's thread calls it, except {@link #isBusy} and {@link #busyNodes}.
 */
final class Uplinks {
    private static final int FROM_MILLI = 600;
    private static final int BELOW_MILLI = 450;
    private static final long POLL_NANOS = 1_000_000_000;

    private Set<List<Domain>> busy = Set.of();
    private volatile Set<String> nodes = Set.of();
    private long polledNanos = Long.MIN_VALUE;

    boolean isBusy(String node) {
        return nodes.contains(node);
    }

    Set<String> busyNodes() {
        return nodes;
    }

    /** @param network use of a node's busiest NIC, in thousandths */
    void check(Collection<NodeEntry> all, long nanos, ToIntFunction<String> network) {
        if (polledNanos != Long.MIN_VALUE && nanos - polledNanos < POLL_NANOS) {
            return;
        }
        polledNanos = nanos;
        Map<List<Domain>, List<String>> members = new HashMap<>();
        for (NodeEntry entry : all) {
            List<Domain> domains = entry.node().getSpec().getDomainsList();
            if (!domains.isEmpty()) {
                members.computeIfAbsent(domains, any -> new ArrayList<>())
                        .add(entry.node().getName());
            }
        }
        Set<List<Domain>> now = new HashSet<>();
        Set<String> names = new HashSet<>();
        members.forEach((domain, there) -> {
            double mean = there.stream().mapToInt(network).average().orElse(0);
            if (there.size() > 1 && mean >= (busy.contains(domain) ? BELOW_MILLI : FROM_MILLI)) {
                now.add(domain);
                names.addAll(there);
            }
        });
        busy = now;
        nodes = Set.copyOf(names);
    }
}
