package io.surestate.server.subsystem.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TopologySummary;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import java.util.List;
import org.junit.jupiter.api.Test;

class DomainMetricsTest {
    private final Samples samples = new Samples();

    @Test
    void aClusterWithoutDomainsComputesNothing() {
        VirtualCluster cluster = VirtualCluster.empty();
        cluster.register("n", NodeSpec.newBuilder().setMemoryBytes(1).build());

        DomainMetrics.sample(
                cluster.state(),
                state -> {
                    throw new AssertionError("computed");
                },
                samples);

        assertThat(samples.series(Metric.DOMAIN_DEVICES)).isEmpty();
    }

    @Test
    void domainsBeyondTheLimitShareOneSeries() {
        TopologySummary.Builder summary = TopologySummary.newBuilder();
        for (int rack = 0; rack < NodeLimits.DOMAINS_IN_METRICS_MAX + 10; rack++) {
            summary.addDomainsBuilder()
                    .setLevel("rack")
                    .setPath("rack=" + rack)
                    .setUsed(1)
                    .setReserved(2)
                    .setOutOfService(3)
                    .setFree(4)
                    .getLargestGangBuilder()
                    .setNodes(5);
        }

        DomainMetrics.sample(summary.build(), samples);

        assertThat(samples.series(Metric.DOMAIN_LARGEST_GANG)).hasSize(NodeLimits.DOMAINS_IN_METRICS_MAX + 1);
        assertThat(samples.value(Metric.DOMAIN_LARGEST_GANG, "rack", LabelLimit.OTHERS))
                .isEqualTo(5);
        assertThat(List.of("used", "reserved", "out_of_service", "free"))
                .map(state -> samples.value(Metric.DOMAIN_DEVICES, "rack", LabelLimit.OTHERS, state))
                .containsExactly(10.0, 20.0, 30.0, 40.0);
    }
}
