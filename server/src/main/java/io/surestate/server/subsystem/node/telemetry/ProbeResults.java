package io.surestate.server.subsystem.node.telemetry;

import io.surestate.api.v1.ProbeResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The latest results of the agents' probes. Soft state that a new leader starts without. Written on the leader loop, read by any thread. */
public final class ProbeResults {
    /** Results are unknown once their node has missed this many heartbeats. */
    private static final int FRESH_HEARTBEATS = 3;

    private final LongSupplier monotonicNanos;
    /** Only of nodes that probe a task. */
    private final Map<String, Report> byNode = new ConcurrentHashMap<>();

    private record Report(long freshUntilNanos, List<ProbeResult> results) {}

    ProbeResults(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    /** Takes the list of every heartbeat, also an empty one. */
    public void recordReport(String node, List<ProbeResult> results, long heartbeatMillis) {
        if (results.isEmpty()) {
            byNode.remove(node);
        } else {
            long fresh = TimeUnit.MILLISECONDS.toNanos(FRESH_HEARTBEATS * heartbeatMillis);
            byNode.put(node, new Report(monotonicNanos.getAsLong() + fresh, results));
        }
    }

    public Optional<ProbeResult> of(String node, String allocationId) {
        return Stream.ofNullable(byNode.get(node))
                .filter(heard -> monotonicNanos.getAsLong() - heard.freshUntilNanos() <= 0)
                .flatMap(heard -> heard.results().stream())
                .filter(result -> result.getAllocationId().equals(allocationId))
                .findFirst();
    }

    void forget() {
        byNode.clear();
    }

    void forget(String node) {
        byNode.remove(node);
    }
}
