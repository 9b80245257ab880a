package io.surestate.server.subsystem.node.session;

import io.surestate.api.Names;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.RefusedAgent;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/**
 * Tracks agents whose registration keeps being refused, by node name, so that operators see it without reading the
 * agent's log. Soft state. Written on the leader loop, read by any thread.
 */
public final class RefusedAgents {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ConcurrentSkipListMap<String, Refusal> byNode = new ConcurrentSkipListMap<>();
    private final LongSupplier monotonicNanos;

    private record Refusal(String hostname, String reason, long atNanos) {}

    RefusedAgents(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    /** Invalid node names are not recorded. */
    void refused(Hello hello, String reason) {
        byNode.values().removeIf(this::over);
        String node = hello.getNodeName();
        boolean hasCapacity = byNode.size() < NodeLimits.REFUSED_AGENTS_MAX || byNode.containsKey(node);
        if (hasCapacity && Names.subdomainProblem("node", node).isEmpty()) {
            byNode.put(node, new Refusal(hello.getSpec().getHostname(), reason, monotonicNanos.getAsLong()));
        }
    }

    void taken(String node) {
        byNode.remove(node);
    }

    void forget() {
        byNode.clear();
    }

    /** Whether it gave up trying. */
    private boolean over(Refusal refusal) {
        return ageMillis(refusal) > NodeLimits.REFUSED_AGENT_MILLIS_MAX;
    }

    private long ageMillis(Refusal refusal) {
        return (monotonicNanos.getAsLong() - refusal.atNanos()) / NANOS_PER_MILLI;
    }

    /** Those that tried lately, by node. */
    public List<RefusedAgent> all() {
        return byNode.entrySet().stream()
                .filter(entry -> !over(entry.getValue()))
                .map(entry -> RefusedAgent.newBuilder()
                        .setNode(entry.getKey())
                        .setHostname(entry.getValue().hostname())
                        .setReason(entry.getValue().reason())
                        .setAgeMillis(ageMillis(entry.getValue()))
                        .build())
                .toList();
    }
}
