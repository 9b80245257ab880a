package io.surestate.testkit.docs;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/** The metrics reference, from the declarations: a running server omits the metrics that it has no value for. */
final class MetricsPage {
    private MetricsPage() {}

    static String generate() throws IOException {
        Page page = new Page("Metrics reference", "Meters.java and NodeGauge.java");
        page.block("See [Monitoring](../operate/monitoring.md) for scraping and alerts.");
        page.block("## /metrics");
        page.block("""
        Every server exports these, and the usual `jvm_*` and `process_*` metrics. The backup metric needs `backup.dir`.
        `surestate_entry_commands` is a summary with `_count`, `_sum` and `_max`, and `surestate_controller_seconds_total` a counter
        with the label `controller`; the others are gauges.
        """);
        table(page, "metrics/Meters.java", "surestate_", "\"surestate\\.([a-z0-9.]+)\"[^\"]+\"([^\"]+)\"");
        page.block("## /metrics/nodes");
        page.block("The leader exports these gauges, each with the label `node`.");
        table(
                page,
                "subsystem/node/telemetry/NodeGauge.java",
                "surestate_node_",
                "[A-Z]\\(\\s*\"(\\w+)\",\\s*\"([^\"]+)\"");
        return page.text();
    }

    private static void table(Page page, String file, String prefix, String declaration) throws IOException {
        String source = Files.readString(Repository.file("server/src/main/java/io/surestate/server/" + file));
        page.table("Metric", "Description");
        Pattern.compile(declaration)
                .matcher(source)
                .results()
                .forEach(metric -> page.row(Page.code(prefix + metric.group(1).replace('.', '_')), metric.group(2)));
    }
}
