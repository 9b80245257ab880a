package io.surestate.bench.scale;

import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchFilter;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.client.ClusterPicture;
import io.surestate.client.ClusterView;
import io.surestate.client.ViewListener;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures missed leases (suspected and lost nodes) and the leader's resource usage per thousand agents. Uses three
 * server processes and one process for all agents.
 */
@Command(
        name = "AgentFleet",
        description =
                "Measure missed leases and leader CPU and memory under heartbeats and telemetry of many simulated agents.")
public final class AgentFleet implements Callable<Integer> {

    private static final int DEVICES = 8;
    private static final double THOUSAND = 1_000;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final long KIBI_PER_MEBI = 1_024;

    @Parameters(
            index = "0",
            paramLabel = "NODES",
            converter = IntegerArgument.Positive.class,
            description = "Simulated agents of eight devices.")
    private int nodes;

    @Parameters(
            index = "1",
            paramLabel = "SECONDS",
            converter = IntegerArgument.Positive.class,
            description = "Measurement time.")
    private int seconds;

    @Parameters(
            index = "2",
            paramLabel = "LEADER_KILL_SECONDS",
            converter = IntegerArgument.NotNegative.class,
            description = "Interval between leader kills; 0 for none.")
    private int killEvery;

    /** Counts suspected and lost nodes. */
    private static final class Missed implements ViewListener {
        private final AtomicInteger suspected = new AtomicInteger();
        private final AtomicInteger lost = new AtomicInteger();

        @Override
        public void changed(ClusterPicture now, List<WatchEvent> events) {
            for (WatchEvent event : events) {
                // Unspecified for events that are not about nodes.
                NodeState state = event.getNode().getStatus().getState();
                if (state == NodeState.NODE_STATE_SUSPECTED) {
                    suspected.incrementAndGet();
                } else if (state == NodeState.NODE_STATE_LOST) {
                    lost.incrementAndGet();
                }
            }
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run(ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            long began = System.nanoTime();
            cluster.startFakeNodes("fleet", nodes + "x" + DEVICES);
            WatchFilter nodesOnly = WatchFilter.newBuilder().setNodes(true).build();
            try (ClusterView view = ClusterView.open(api.client(), nodesOnly, threads)) {
                ReadyNodes.await(() -> ready(view), nodes);
                System.out.printf(
                        Locale.ROOT,
                        "%d nodes ready after %.0f s%n",
                        nodes,
                        (System.nanoTime() - began) / NANOS_PER_SECOND);
                Missed missed = new Missed();
                view.addListener(missed);
                String used = killEvery == 0 ? watch(cluster, api) : watchWithKills(cluster, api, view);
                System.out.printf(
                        Locale.ROOT,
                        "%d s: %d suspicions, %d nodes lost; %s%n",
                        seconds,
                        missed.suspected.get(),
                        missed.lost.get(),
                        used);
            }
        });
        return CommandLine.ExitCode.OK;
    }

    private String watch(ProcessCluster cluster, Api api) throws IOException, InterruptedException {
        ProcessHandle leader = cluster.process(api.status().getLeaderId());
        Duration before = leader.info().totalCpuDuration().orElse(Duration.ZERO);
        Thread.sleep(seconds * 1_000L);
        Duration used = leader.info().totalCpuDuration().orElse(Duration.ZERO).minus(before);
        return String.format(
                Locale.ROOT,
                "leader for each thousand agents: %.1f %% of a core, %.0f MiB resident",
                100 * used.toMillis() / THOUSAND / seconds / (nodes / THOUSAND),
                residentMebibytes(leader.pid()) / (nodes / THOUSAND));
    }

    private static long ready(ClusterView view) {
        return view.picture().nodes().stream()
                .filter(node -> node.getStatus().getState() == NodeState.NODE_STATE_READY)
                .count();
    }

    private String watchWithKills(ProcessCluster cluster, Api api, ClusterView view) throws InterruptedException {
        int kills = seconds / killEvery;
        for (int i = 0; i < kills; i++) {
            int leader = BenchCluster.leaderIndex(api);
            cluster.killServer(leader);
            Thread.sleep(killEvery * 500L);
            cluster.restartServer(leader);
            Thread.sleep(killEvery * 500L);
        }
        return kills + " leaders killed, ready at the end: " + ready(view);
    }

    private static double residentMebibytes(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"), StandardCharsets.US_ASCII).stream()
                        .filter(line -> line.startsWith("VmRSS:"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                        .sum()
                / (double) KIBI_PER_MEBI;
    }
}
