package io.surestate.server.subsystem.monitoring;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.DomainSummary;
import io.surestate.api.v1.TopologySummary;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.statemachine.state.ClusterState;
import java.util.function.Function;

/** Exports the summary of the topology domains. Pure. */
final class DomainMetrics {
    private DomainMetrics() {}

    /** A cluster without domains has no such series, and its summary is not computed. */
    static void sample(ClusterState state, Function<ClusterState, TopologySummary> summary, Samples samples) {
        if (state.nodes().stream().anyMatch(entry -> entry.node().getSpec().getDomainsCount() > 0)) {
            sample(summary.apply(state), samples);
        }
    }

    static void sample(TopologySummary summary, Samples samples) {
        LabelLimit levels = new LabelLimit(NodeLimits.LEVELS_IN_METRICS_MAX);
        LabelLimit paths = new LabelLimit(NodeLimits.DOMAINS_IN_METRICS_MAX);
        for (DomainSummary domain : summary.getDomainsList()) {
            String level = levels.of(domain.getLevel());
            String path = paths.of(domain.getPath());
            samples.add(Metric.DOMAIN_DEVICES, domain.getUsed(), level, path, "used");
            samples.add(Metric.DOMAIN_DEVICES, domain.getReserved(), level, path, "reserved");
            samples.add(Metric.DOMAIN_DEVICES, domain.getOutOfService(), level, path, "out_of_service");
            samples.add(Metric.DOMAIN_DEVICES, domain.getFree(), level, path, "free");
            samples.raise(
                    Metric.DOMAIN_NAME, 1, level, path, path.equals(LabelLimit.OTHERS) ? path : domain.getShortName());
            samples.add(Metric.DOMAIN_DUE, domain.getDue().getNodes(), level, path);
            samples.raise(Metric.DOMAIN_LARGEST_GANG, domain.getLargestGang().getNodes(), level, path);
        }
    }
}
