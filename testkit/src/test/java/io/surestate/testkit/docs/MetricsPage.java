package io.surestate.testkit.docs;

import io.surestate.server.metrics.Metric;
import io.surestate.server.subsystem.monitoring.NodeMetrics;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics reference, from the declarations: a running server omits the metrics that it has no value for. */
final class MetricsPage {
    private MetricsPage() {}

    static String generate() throws IOException {
        Page page = new Page("Metrics reference", "Metric.java, NodeGauge.java, DeviceGauge.java and RdmaMetrics.java");
        page.block("See [Monitoring](../operate/monitoring.md) for scraping and alerts.");
        page.block("## /metrics");
        page.block("Every server exports these, and the usual `jvm_*` and `process_*` metrics.");
        table(page, metric -> !metric.isOfCluster());
        page.block(
                "Only the leader exports those of the whole cluster. Beyond 1,000 tenants, 100 models or 100 conditions, the rest share the label value `(others)`.");
        table(page, Metric::isOfCluster);
        page.block("## /metrics/nodes");
        page.block("The leader exports these gauges, each with the label `node`.");
        gauges(
                page,
                "server/src/main/java/io/surestate/server/subsystem/node/telemetry/NodeGauge.java",
                "surestate_node_");
        page.row(Page.code(NodeMetrics.STATE), NodeMetrics.STATE_DESCRIPTION);
        page.block("## The agent's /metrics");
        page.block(
                "An agent with the key `metrics` exports these gauges, each with the labels `device` (its number), `kind`, `model` and `uuid`. What the vendor's tool does not measure is absent.");
        gauges(page, "node-agent/src/main/java/io/surestate/agent/metrics/DeviceGauge.java", "surestate_device_");
        page.block("It exports these for each RDMA port, with the labels `adapter` and `port`.");
        gauges(page, "node-agent/src/main/java/io/surestate/agent/metrics/RdmaMetrics.java", "surestate_rdma_port_");
        return page.text();
    }

    private static void table(Page page, Predicate<Metric> selected) {
        page.table("Metric", "Type", "Labels", "Description");
        Stream.of(Metric.values())
                .filter(selected)
                .forEach(metric -> page.row(
                        Page.code(metric.metricName()),
                        metric.type().name().toLowerCase(Locale.ROOT),
                        metric.labels().stream().map(Page::code).collect(Collectors.joining(", ")),
                        metric.description()));
    }

    private static void gauges(Page page, String file, String prefix) throws IOException {
        String source = Files.readString(Repository.file(file));
        page.table("Metric", "Description");
        Pattern.compile("[A-Z]\\(\\s*\"(\\w+)\",\\s*\"([^\"]+)\"")
                .matcher(source)
                .results()
                .forEach(metric -> page.row(Page.code(prefix + metric.group(1)), metric.group(2)));
    }
}
