package io.surestate.agent.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.surestate.agent.rdma.RdmaPort;
import java.util.List;
import java.util.function.ToLongFunction;

/** The metrics of a node's RDMA ports. */
enum RdmaMetrics {
    ACTIVE("active", "1 if the port can carry traffic, else 0"),
    RATE("rate_bits_per_second", "Rate at which its link has trained; 0 if it is not active"),
    ERRORS("errors_total", "Its error counters, such as `link_downed` and `symbol_error`, by the label `counter`");

    private final String metric;
    private final String description;

    RdmaMetrics(String name, String description) {
        // The library adds the suffix of a counter itself.
        this.metric = "surestate_rdma_port_" + name.replace("_total", "");
        this.description = description;
    }

    MetricSnapshot snapshot(List<RdmaPort> ports) {
        return switch (this) {
            case ACTIVE -> gauge(ports, port -> port.isActive() ? 1 : 0);
            case RATE -> gauge(ports, port -> port.isActive() ? port.bitsPerSecond() : 0);
            case ERRORS -> errors(ports);
        };
    }

    private GaugeSnapshot gauge(List<RdmaPort> ports, ToLongFunction<RdmaPort> value) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(metric).help(description);
        ports.forEach(port -> gauge.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(labels(port))
                .value((double) value.applyAsLong(port))
                .build()));
        return gauge.build();
    }

    private CounterSnapshot errors(List<RdmaPort> ports) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder().name(metric).help(description);
        for (RdmaPort port : ports) {
            port.errors()
                    .forEach((name, count) -> counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                            .labels(labels(port).add("counter", name))
                            .value(count.doubleValue())
                            .build()));
        }
        return counter.build();
    }

    private static Labels labels(RdmaPort port) {
        return Labels.of("adapter", port.adapter(), "port", port.number());
    }
}
