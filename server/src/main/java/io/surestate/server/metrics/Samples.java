package io.surestate.server.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The values of gauges and counters at one scrape. Not thread-safe. */
public final class Samples {
    private final Map<Metric, Map<List<String>, Double>> values = new EnumMap<>(Metric.class);

    /** Adds to the series with these label values, which starts at 0. */
    public void add(Metric metric, double value, String... labelValues) {
        series(metric).merge(List.of(labelValues), value, Double::sum);
    }

    /** Raises the series to at least this value. */
    public void raise(Metric metric, double value, String... labelValues) {
        series(metric).merge(List.of(labelValues), value, Math::max);
    }

    /** Adds 1 or 0. */
    public void flag(Metric metric, boolean value, String... labelValues) {
        add(metric, value ? 1 : 0, labelValues);
    }

    /** The value of each series, by its label values. */
    public Map<List<String>, Double> series(Metric metric) {
        return values.computeIfAbsent(metric, first -> new LinkedHashMap<>());
    }

    /** 0 if the series is absent. */
    public double value(Metric metric, String... labelValues) {
        return series(metric).getOrDefault(List.of(labelValues), 0.0);
    }

    MetricSnapshots snapshots() {
        return new MetricSnapshots(values.keySet().stream().map(this::snapshot).toList());
    }

    private MetricSnapshot snapshot(Metric metric) {
        if (metric.type() == Metric.Type.COUNTER) {
            CounterSnapshot.Builder counter = CounterSnapshot.builder()
                    .name(metric.metricName().replaceFirst("_total$", ""))
                    .help(metric.description());
            series(metric)
                    .forEach((labels, value) -> counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                            .labels(Labels.of(metric.labels(), labels))
                            .value(value)
                            .build()));
            return counter.build();
        }
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name(metric.metricName()).help(metric.description());
        series(metric)
                .forEach((labels, value) -> gauge.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                        .labels(Labels.of(metric.labels(), labels))
                        .value(value)
                        .build()));
        return gauge.build();
    }
}
