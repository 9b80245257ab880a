package io.surestate.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The server's Micrometer registry, and the sources that are read at each scrape. Thread-safe. */
public final class Meters implements ApplyListeners, AutoCloseable {
    private static final List<Duration> LATENCY_BUCKETS = LongStream.of(
                    1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000)
            .mapToObj(Duration::ofMillis)
            .toList();

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<Consumer<Samples>> sources = new CopyOnWriteArrayList<>();
    private final JvmGcMetrics gc = new JvmGcMetrics();
    private final DistributionSummary commandsPerEntry = DistributionSummary.builder(Metric.ENTRY_COMMANDS.metricName())
            .description(Metric.ENTRY_COMMANDS.description())
            .register(registry);

    public Meters() {
        gc.bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        MultiCollector sampled = () -> sample().snapshots();
        registry.getPrometheusRegistry().register(sampled);
    }

    /** Adds a source of gauges and counters. It runs at each scrape, on the thread of that request. */
    public void collect(Consumer<Samples> source) {
        sources.add(source);
    }

    /** Reads all sources. */
    public Samples sample() {
        Samples samples = new Samples();
        sources.forEach(source -> source.accept(samples));
        return samples;
    }

    /** Returns what increments the series. */
    public Runnable counter(Metric metric, String... labelValues) {
        return Counter.builder(metric.metricName())
                .description(metric.description())
                .tags(tags(metric, labelValues))
                .register(registry)::increment;
    }

    /** Returns what records nanoseconds in the series. */
    public LongConsumer histogram(Metric metric, String... labelValues) {
        return histogram(metric, LATENCY_BUCKETS, labelValues);
    }

    /** Returns what records nanoseconds in a series with these upper bounds of buckets. */
    public LongConsumer histogram(Metric metric, List<Duration> buckets, String... labelValues) {
        Timer timer = Timer.builder(metric.metricName())
                .description(metric.description())
                .tags(tags(metric, labelValues))
                .serviceLevelObjectives(buckets.toArray(Duration[]::new))
                .register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    private static List<Tag> tags(Metric metric, String... values) {
        return IntStream.range(0, values.length)
                .mapToObj(i -> Tag.of(metric.labels().get(i), values[i]))
                .toList();
    }

    @Override
    public void applied(List<AppliedEntry> entries) {
        entries.forEach(entry -> commandsPerEntry.record(entry.outcomes().size()));
    }

    @Override
    public void restored(StateView view) {
        // Counts are read from the view at scrape time.
    }

    /** Everything in the Prometheus text format. */
    public String scrape() {
        return registry.scrape();
    }

    @Override
    public void close() {
        gc.close();
        registry.close();
    }
}
