package io.surestate.bench;

import com.google.errorprone.annotations.FormatMethod;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures Surestate and its peers in turns, so that drift of the machine affects both alike. */
@Command(
        name = "compare",
        description = "Measure commits beside etcd, scheduling beside kube-scheduler, failover and pauses.",
        footer = "Needs etcd, kube-apiserver and kube-scheduler on the PATH. Progress goes to standard error.")
final class Compare implements Callable<Integer> {
    private static final List<Integer> IN_FLIGHT = List.of(1, 16, 64, 256);
    private static final int TURN_SECONDS = 4;
    private static final int CALLERS = 32;
    private static final int NODES = 40;
    private static final int JOBS = 6_000;
    private static final int PODS = 1_500;
    private static final int GANGS = 600;
    private static final int GANG_TASKS = 64;
    private static final int FAILOVERS_PER_ROUND = 4;

    enum Part {
        commits,
        scheduling,
        failover
    }

    @FunctionalInterface
    private interface Load {
        /** Returns the result, for the progress output. */
        Object run(int turn) throws InterruptedException;
    }

    @Option(names = "--only", split = ",", paramLabel = "PART", description = "Some of: ${COMPLETION-CANDIDATES}.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(
            names = "--rounds",
            paramLabel = "N",
            converter = IntegerArgument.Positive.class,
            description = "Turns of each system, of which the median counts. Default: 3.")
    private int rounds = 3;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            converter = IntegerArgument.Positive.class,
            description =
                    "Load on Surestate before commits are measured, and again before scheduling is. Default: 150.")
    private int warmUpSeconds = 150;

    private final List<String> rows =
            new ArrayList<>(List.of("| Measurement | Surestate | Peer | Ratio |", "|---|---|---|---|"));

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(Part.commits, "etcd");
        require(Part.scheduling, "etcd", "kube-apiserver", "kube-scheduler");
        BenchCluster.useShippedFlags(ServerPauses.JVM_FLAG);
        BenchCluster.run(ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            api.submit(Api.shellJob("first", 1, "true"));
            api.cancel("first");

            if (parts.contains(Part.commits)) {
                commits(api);
            }
            if (parts.contains(Part.scheduling)) {
                scheduling(cluster, api, threads);
            }
            row(
                    "| Longest pause of a server | %d ms | | |",
                    ServerPauses.of(cluster).longestMillis());
            if (parts.contains(Part.failover)) {
                List<Long> millis = FailoverTime.measure(cluster, api, FAILOVERS_PER_ROUND * rounds);
                row(
                        "| Leader killed to next commit, %d times | median %d ms, longest %d ms | | |",
                        millis.size(), millis.get(millis.size() / 2), millis.get(millis.size() - 1));
            }
        });
        rows.forEach(System.out::println);
        return CommandLine.ExitCode.OK;
    }

    private void require(Part part, String... programs) {
        for (String program : programs) {
            if (parts.contains(part) && !PeerProcesses.isInstalled(program)) {
                throw new BenchmarkFailed(
                        program + ": not on the PATH (expected: installed, or --only without " + part + ")");
            }
        }
    }

    /** Repeats the load, so that the JIT compiler has finished with all that is measured. */
    private void warmUp(Load load) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds);
        for (int turn = 0; System.nanoTime() - end < 0; turn++) {
            progress("warm-up", load.run(turn));
        }
    }

    private void commits(Api api) throws IOException, InterruptedException {
        warmUp(turn ->
                SubmitCancelLoop.atLeader(api.client()).run(IN_FLIGHT.get(turn % IN_FLIGHT.size()), TURN_SECONDS, 0));
        try (PeerProcesses processes = new PeerProcesses();
                EtcdCluster etcd = EtcdCluster.start(processes, 3)) {
            progress("warm-up, etcd", etcd.puts().run(64, 2 * TURN_SECONDS, 0));
            for (int inFlight : IN_FLIGHT) {
                inTurns("Commits/s", () -> SubmitCancelLoop.atLeader(api.client()), etcd, inFlight);
            }
            int most = IN_FLIGHT.get(IN_FLIGHT.size() - 1);
            progress("warm-up", healthChecks(api).run(most, 4 * TURN_SECONDS, 0));
            inTurns("Health checks/s", () -> healthChecks(api), etcd, most);
        }
    }

    /** Calls that touch neither log nor state: the ceiling of any commit rate with this client and server. */
    private static ClosedLoop healthChecks(Api api) {
        HealthGrpc.HealthStub health = HealthGrpc.newStub(SubmitCancelLoop.leaderChannel(api.client()));
        return new ClosedLoop(() -> completion -> health.withDeadlineAfter(1, TimeUnit.MINUTES)
                .check(HealthCheckRequest.getDefaultInstance(), completion.observer()));
    }

    private void inTurns(String name, Supplier<ClosedLoop> calls, EtcdCluster etcd, int inFlight)
            throws InterruptedException {
        List<ClosedLoop.Result> own = new ArrayList<>();
        List<ClosedLoop.Result> peer = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            own.add(progress("Surestate", calls.get().run(inFlight, TURN_SECONDS, 1)));
            peer.add(progress("etcd", etcd.puts().run(inFlight, TURN_SECONDS, 1)));
        }
        double ownRate = median(own, ClosedLoop.Result::perSecond);
        double peerRate = median(peer, ClosedLoop.Result::perSecond);
        row(
                "| %s, %d in flight | %,.0f, p99 %.1f ms | etcd's commits: %,.0f, p99 %.1f ms | %.2f |",
                name,
                inFlight,
                ownRate,
                median(own, ClosedLoop.Result::p99Millis),
                peerRate,
                median(peer, ClosedLoop.Result::p99Millis),
                ownRate / peerRate);
    }

    private void scheduling(ProcessCluster cluster, Api api, ExecutorService threads)
            throws IOException, InterruptedException {
        cluster.startFakeNodes("fake", NODES + "x8");
        ReadyNodes.await(api, NODES);
        List<Double> jobs = new ArrayList<>();
        List<Double> pods = new ArrayList<>();
        List<Double> placements = new ArrayList<>();
        try (PeerProcesses processes = new PeerProcesses();
                EtcdCluster etcd = EtcdCluster.start(processes, 1);
                JobBatches batches = new JobBatches(api.client(), threads)) {
            KubernetesCluster kubernetes = new KubernetesCluster(processes, etcd.first(), NODES);
            progress("warm-up, pods/s", kubernetes.podsPerSecond(threads, "warm", PODS / 3, CALLERS));
            warmUp(turn -> turn % 2 == 0
                    ? batches.run("warm" + turn, JOBS, 1, CALLERS)
                    : batches.run("warm" + turn, GANGS, GANG_TASKS, CALLERS / 2));
            for (int round = 0; round < rounds; round++) {
                jobs.add(progress("Surestate", batches.run("job" + round, JOBS, 1, CALLERS))
                        .allocatedPerSecond());
                pods.add(progress("pods/s", kubernetes.podsPerSecond(threads, "pod" + round, PODS, CALLERS)));
                placements.add(GANG_TASKS
                        * progress("Surestate", batches.run("gang" + round, GANGS, GANG_TASKS, CALLERS / 2))
                                .allocatedPerSecond());
            }
        }
        cluster.stopAgent("fake");
        double peer = median(pods, rate -> rate);
        schedulingRow("Jobs/s of one task, submit to allocated", median(jobs, rate -> rate), peer);
        schedulingRow("Placements/s in gangs of " + GANG_TASKS, median(placements, rate -> rate), peer);
    }

    private void schedulingRow(String name, double own, double peer) {
        row("| %s | %,.0f | kube-scheduler: %,.0f | %.2f |", name, own, peer, own / peer);
    }

    @FormatMethod
    private void row(String format, Object... values) {
        rows.add(String.format(Locale.ROOT, format, values));
    }

    private static <T> T progress(String label, T result) {
        System.err.println(label + ": " + result);
        return result;
    }

    private static <T> double median(List<T> results, ToDoubleFunction<T> figure) {
        double[] sorted = results.stream().mapToDouble(figure).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
