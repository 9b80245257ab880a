package io.surestate.server.subsystem.attestation;

import io.surestate.api.v1.AttestationPolicy;
import io.surestate.server.attestation.CollateralExpiry;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Reads when the collateral of policies and of nodes expires. */
final class CollateralMetrics {
    private static final int NODES_MAX = 100;

    private CollateralMetrics() {}

    /** A node that shares the expiry of a policy gets no series of its own. */
    static void sample(Collection<AttestationPolicy> policies, Map<String, Instant> byNode, Samples samples) {
        Set<Instant> ofPolicies = new HashSet<>();
        policies.forEach(policy -> CollateralExpiry.first(policy).ifPresent(first -> {
            ofPolicies.add(first.expires());
            add(samples, "attestation", policy.getName(), first.expires());
        }));
        byNode.entrySet().stream()
                .filter(node -> !ofPolicies.contains(node.getValue()))
                .sorted(Map.Entry.comparingByValue())
                .limit(NODES_MAX)
                .forEach(node -> add(samples, "evidence", node.getKey(), node.getValue()));
    }

    private static void add(Samples samples, String kind, String name, Instant expires) {
        samples.add(Metric.COLLATERAL_EXPIRY, (double) expires.getEpochSecond(), kind, name);
    }
}
