package io.surestate.bench.scale;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Job;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.testkit.browser.Browser;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures the console's fabric in headless Chromium, against one server whose simulated nodes are 80% allocated.
 * Thousands of nodes need {@code --jvm-flags="-Xmx2g -XX:+UseSerialGC"}.
 */
@Command(name = "ConsoleFrames", description = "Measure frame times of the web console's fabric in headless Chromium.")
public final class ConsoleFrames implements Callable<Integer> {
    private static final int DEVICES = 8;
    private static final int FRAMES = 96;
    private static final int JOBS = 40;
    private static final int TENANTS = 6;
    /** Rare heartbeats leave the processor to the browser. */
    private static final ClusterLayout.Timing TIMING =
            new ClusterLayout.Timing(Duration.ofMinutes(10), Duration.ofSeconds(2), Duration.ofSeconds(30));

    /** Times each frame from the input to the first task after rendering. A recolouring is what any change causes. */
    private static final String MEASURE = """
            const canvas = document.querySelector('canvas');
            const times = [];
            for (let frame = 0; frame < arguments[1]; frame++) {
              const start = performance.now();
              if (arguments[0]) dispatchEvent(new Event('themechange'));
              else canvas.dispatchEvent(new KeyboardEvent('keydown', { key: frame % 16 < 8 ? '+' : '-' }));
              await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
              times.push(Math.round(performance.now() - start));
            }
            times.sort((a, b) => a - b);
            const quantile = (q) => times[Math.floor(q * times.length)];
            return `median ${quantile(0.5)} ms, p95 ${quantile(0.95)} ms, max ${times.at(-1)} ms`;
            """;

    @Parameters(
            index = "0",
            paramLabel = "NODES",
            converter = IntegerArgument.Positive.class,
            description = "Simulated nodes of eight devices.")
    private int nodes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!Browser.installed()) {
            throw new BenchmarkFailed(Browser.MISSING);
        }
        BenchCluster.run(layout -> ClusterLayout.of(layout.directory(), 1).with(TIMING), (cluster, api, threads) -> {
            cluster.startFakeNodes("fleet", nodes + "x" + DEVICES);
            ReadyNodes.await(() -> api.status().getNodesReady(), nodes);
            allocate(api);
            try (Browser browser = new Browser(cluster.layout().directory())) {
                measure(browser, "http://" + cluster.layout().config(0).http() + "/ui/#fabric");
            }
        });
        return 0;
    }

    private void allocate(Api api) throws InterruptedException {
        int jobs = Math.min(JOBS, nodes);
        for (int i = 0; i < jobs; i++) {
            Job.Builder job = Api.shellJob("job-" + i, Math.max(1, nodes * 4 / 5 / jobs), "train").toBuilder()
                    .setTenant("tenant-" + i % TENANTS);
            job.getSpecBuilder()
                    .getGroupsBuilder(0)
                    .addEnv(EnvVar.newBuilder().setName("FAKE_RUN_MILLIS").setValue("3600000"))
                    .getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(DEVICES);
            api.submit(job.build());
        }
        StallTimeout.ORDINARY.awaitNone(
                () -> api.status().getJobsPending(), Duration.ofSeconds(1), () -> "some jobs are not placed");
    }

    private static String frames(Browser browser, boolean recolour) {
        double before = cpuSeconds(browser);
        String times = browser.run(MEASURE, recolour, FRAMES).asText();
        return times + ", mean CPU " + Math.round((cpuSeconds(browser) - before) * 1_000 / FRAMES) + " ms";
    }

    /** Of the page's process, which depends less on the machine's load than frame times do. */
    private static double cpuSeconds(Browser browser) {
        return browser.devTools("Performance.getMetrics", Map.of())
                .path("metrics")
                .valueStream()
                .filter(metric -> metric.path("name").asText().equals("ProcessTime"))
                .mapToDouble(metric -> metric.path("value").asDouble())
                .sum();
    }

    private static void measure(Browser browser, String address) throws IOException {
        browser.open(address);
        browser.devTools("Performance.enable", Map.of());
        browser.awaitText(".legend", "tenant-0");
        System.out.println(browser.text(".toolbar p") + " loaded in "
                + browser.run("return performance.now()").asLong() + " ms");
        System.out.println("zoom: " + frames(browser, false));
        browser.type("canvas", "0");
        for (String mode : List.of("tenant", "job", "health", "temperature")) {
            browser.click("option[value=" + mode + "]");
            if (mode.equals("temperature")) {
                browser.awaitText(".legend", "°C");
            }
            System.out.println("recolour by " + mode + ": " + frames(browser, true));
            browser.screenshot("large-" + mode);
        }
    }
}
