package io.surestate.bench.scale;

import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows what subsystems cost a leader on which nothing but nodes is configured. */
@Command(
        name = "IdleCost",
        description = "Measure the time of each controller, the log entries and the threads of an idle server.")
public final class IdleCost implements Callable<Integer> {
    private static final int SECONDS = 20;
    private static final Pattern CONTROLLER_TIME =
            Pattern.compile("(?:controller|planner)_seconds_total\\{.*(?:controller|planner)=\"(\\w+)\".*} (\\S+)");

    @Parameters(paramLabel = "NODES", converter = IntegerArgument.Positive.class, description = "Simulated nodes.")
    private int nodes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run(1, layout -> layout.withDefaultTiming(), (cluster, api, threads) -> {
            cluster.startFakeNodes("fake", nodes + "x8");
            ReadyNodes.await(api, nodes);
            URI metrics = URI.create("http://" + cluster.layout().http().get(0) + "/metrics");
            TimeUnit.SECONDS.sleep(SECONDS);

            long revision = api.status().getRevision();
            Map<String, Double> before = controllerSeconds(metrics);
            TimeUnit.SECONDS.sleep(SECONDS);
            controllerSeconds(metrics)
                    .forEach((name, seconds) -> System.out.printf(
                            Locale.ROOT,
                            "%-24s %,7.0f us/s%n",
                            name,
                            (seconds - before.getOrDefault(name, 0.0)) * 1e6 / SECONDS));
            System.out.println("log entries: " + (api.status().getRevision() - revision));
            System.out.println("threads: " + threadNames(cluster.serverProcess(0)));
        });
        return CommandLine.ExitCode.OK;
    }

    private static Map<String, Double> controllerSeconds(URI metrics) throws IOException, InterruptedException {
        String page = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofString())
                .body();
        Map<String, Double> seconds = new TreeMap<>();
        CONTROLLER_TIME
                .matcher(page)
                .results()
                .forEach(line -> seconds.merge(line.group(1), Double.valueOf(line.group(2)), Double::sum));
        return seconds;
    }

    /** Returns the names of a process's threads, as the kernel shortens them. */
    private static Set<String> threadNames(ProcessHandle process) throws IOException {
        Set<String> names = new TreeSet<>();
        try (var threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            for (Path thread : threads) {
                try {
                    names.add(Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1)
                            .strip());
                } catch (NoSuchFileException ended) {
                    // The thread has ended since it was listed.
                }
            }
        }
        return names;
    }
}
