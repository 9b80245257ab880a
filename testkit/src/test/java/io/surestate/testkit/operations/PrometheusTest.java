package io.surestate.testkit.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.cli.local.FreePorts;
import io.surestate.testkit.access.SecuredCluster;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the files of {@code conf/prometheus} and {@code conf/grafana} on a real Prometheus. */
@Tag("operations")
class PrometheusTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String GPU = """
            #!/bin/sh
            echo '<nvidia_smi_log><attached_gpus>1</attached_gpus><gpu id="00000000:01:00.0"><product_name>G</product_name><uuid>GPU-0</uuid>
            <fb_memory_usage><total>81559 MiB</total></fb_memory_usage><temperature><gpu_temp>61 C</gpu_temp></temperature>
            <utilization><gpu_util>87 %</gpu_util><memory_util>40 %</memory_util></utilization></gpu></nvidia_smi_log>'
            """;

    @TempDir
    private Path directory;

    private int port;

    @BeforeAll
    static void needsPrometheus() {
        Assumptions.assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/promtool")), "Debian's prometheus is not installed");
    }

    private static String conf(String name) throws IOException {
        return Files.readString(Repository.file("conf/" + name));
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    @Test
    void eachAlertIsTestedUsesMetricsThatExistAndHasARunbookEntry() throws Exception {
        Process promtool = new ProcessBuilder(
                        "promtool",
                        "test",
                        "rules",
                        Repository.file("conf/prometheus/alerts-test.yml").toString())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("SUCCESS");

        String rules = conf("prometheus/alerts.yml");
        List<String> alerts = found("- alert: (\\w+)", rules);
        assertThat(found("alertname: (\\w+)", conf("prometheus/alerts-test.yml")))
                .isNotEmpty()
                .isEqualTo(alerts);
        assertThat(found("## (\\w+)", Files.readString(Repository.file("docs/operate/runbook.md"))))
                .isEqualTo(alerts);
        assertThat(found("runbook_url: docs/operate/runbook.md#(\\w+)", rules))
                .isEqualTo(alerts.stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList());
        assertThat(found("`(surestate_\\w+)`", Files.readString(Repository.file("docs/reference/metrics.md"))))
                .containsAll(found("(surestate_\\w+?)(?:_bucket)?\\b", rules));
    }

    @Test
    void everyQueryOfTheDashboardHasDataWithTheShippedConfiguration() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(directory);
                ProcessCluster agents = ProcessCluster.of(cluster.layout)) {
            String token = cluster.token("prometheus --role metrics");
            assertThat(cluster.ssctl(token, "job list").err()).contains("PERMISSION_DENIED");
            int agentPort = FreePorts.take(1).get(0);
            startAgent(agents, agentPort);
            String admin = cluster.bootstrapToken;
            cluster.ssctl(admin, "tenant create default --max gpu=4");
            for (String name : List.of("runs", "waits")) {
                assertThat(cluster.ssctl(
                                        admin,
                                        "job run --allow-future --gpus 1 --cpu 100m --memory 16Mi --name " + name
                                                + " -- sleep 600")
                                .exitCode())
                        .isZero();
            }
            // A server that stops writes a snapshot.
            cluster.servers.restart(cluster.follower());
            Process prometheus = startPrometheus(cluster.layout, token, agentPort);
            try {
                for (JsonNode query :
                        JSON.readTree(conf("grafana/surestate.json")).findValues("expr")) {
                    await(query.asText()).atMost(PATIENCE).ignoreExceptions().until(() -> {
                        cluster.ssctl(admin, "job get missing");
                        if (query.asText().contains("surestate_scheduler_")) {
                            cluster.ssctl(admin, "job run --cpu 100m --memory 16Mi -- true");
                        }
                        cluster.ssctl(admin, "tenant set default --weight 1");
                        return values(query.asText()
                                        .replace("$__rate_interval", "1m")
                                        .replace("$level", "rack")
                                        .replace("$domain", ".*"))
                                .stream()
                                .anyMatch(value -> !value.equals("NaN"));
                    });
                }
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(values("up")).hasSize(7).containsOnly("1"));
                assertThat(values("surestate_device_use_ratio{node='n'}")).containsExactly("0.87");
                assertThat(values("surestate_node_state{node='n',state='ready'}"))
                        .containsExactly("1");
                assertThat(values("surestate_cluster_devices{state='allocated'}"))
                        .containsExactly("1");
                assertThat(values("surestate_cluster_tenant_allocated{resource='cpu'}"))
                        .containsExactly("0.1");
                assertThat(values("surestate_cluster_domain_devices{domain='rack=r1',state='used'}"))
                        .containsExactly("1");
                assertThat(values("surestate_cluster_tenant_jobs_pending")).containsExactly("1");
            } finally {
                prometheus.destroyForcibly().waitFor();
            }
        }
    }

    private void startAgent(ProcessCluster agents, int metricsPort) throws IOException {
        Path tools = Files.createDirectory(directory.resolve("tools"));
        assertThat(Files.writeString(tools.resolve("nvidia-smi"), GPU).toFile().setExecutable(true))
                .isTrue();
        agents.addAgentConfig(
                "n", "domains: [{level: rack, name: r1}]\naddress: 127.0.0.1\nmetrics: 127.0.0.1:" + metricsPort);
        agents.startAgentWithTools("n", tools);
    }

    /** Only addresses and intervals are replaced. */
    private Process startPrometheus(ClusterLayout layout, String token, int agentPort) throws IOException {
        String config = conf("prometheus/prometheus.yml")
                .replace("15s", "2s")
                .replace("$1:7303", "$1:" + agentPort)
                .replace("/metrics/agents", "/metrics/agents\n        refresh_interval: 2s");
        for (int server = 0; server < layout.size(); server++) {
            config = config.replace(
                    "server-" + (server + 1) + ":7302", layout.config(server).http());
        }
        Path home = Files.createDirectory(directory.resolve("prometheus"));
        Files.writeString(home.resolve("prometheus.yml"), config);
        Files.writeString(home.resolve("alerts.yml"), conf("prometheus/alerts.yml"));
        Files.writeString(home.resolve("surestate.token"), token + "\n");
        Files.copy(layout.pki().ca(), home.resolve("ca.pem"));
        port = FreePorts.take(1).get(0);
        return new ProcessBuilder(
                        "prometheus",
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=data",
                        "--web.listen-address=127.0.0.1:" + port)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("log").toFile())
                .start();
    }

    private List<String> values(String query) throws IOException {
        URI uri = URI.create(
                "http://127.0.0.1:" + port + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        try (InputStream reply = uri.toURL().openStream()) {
            return JSON.readTree(reply).findValues("value").stream()
                    .map(sample -> sample.get(1).asText())
                    .toList();
        }
    }
}
