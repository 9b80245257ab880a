package io.surestate.bench.recovery;

import io.surestate.api.v1.AddServerRequest;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.RemoveServerRequest;
import io.surestate.api.v1.ServerRole;
import io.surestate.bench.commit.ClosedLoop;
import io.surestate.bench.commit.SubmitCancelLoop;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.Callers;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.replication.disk.Directories;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Replaces a follower by an empty server again and again while jobs are submitted: each time the leader sends its snapshot. */
@Command(
        name = "JoinLoad",
        description =
                "Measure the time for empty servers to join in turn under load; fail if a server exits or diverges.")
public final class JoinLoad implements Callable<Integer> {
    private static final Duration CALL = Duration.ofMinutes(1);
    private static final Duration JOIN_MAX = Duration.ofMinutes(10);
    private static final int IN_FLIGHT = 16;
    private static final int JOBS_PER_MIB = 8;

    /** Random, so that it does not compress; 128 KiB as Base64. */
    private static final int RANDOM_BYTES = 96 << 10;

    @Parameters(
            index = "0",
            paramLabel = "JOINS",
            converter = IntegerArgument.Positive.class,
            description = "Servers that join.")
    private int joins;

    @Parameters(
            index = "1",
            paramLabel = "MIB",
            converter = IntegerArgument.Positive.class,
            description = "History to write beforehand.")
    private int mebibytes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.run((cluster, api, threads) -> {
            Callers.run(threads, IN_FLIGHT, mebibytes * JOBS_PER_MIB, number -> addHistory(api, "large-" + number));
            for (int join = 1; join <= joins; join++) {
                ClosedLoop load = SubmitCancelLoop.atLeader(api.client());
                CountDownLatch ended = load.start(IN_FLIGHT);
                long finished = api.status().getJobsFinished();
                Duration took = replace(cluster, api, api.status().getLeaderId().equals("s3") ? 1 : 2);
                load.stop();
                ended.await();
                Digests.awaitEqual(cluster.layout());
                if (cluster.logs().contains("MemoryError")) {
                    throw new BenchmarkFailed("a server ran out of memory");
                }
                System.out.printf(
                        Locale.ROOT,
                        "join %d: %d s, %d jobs finished meanwhile, digests equal%n",
                        join,
                        took.toSeconds(),
                        api.status().getJobsFinished() - finished);
            }
        });
        return CommandLine.ExitCode.OK;
    }

    private static void addHistory(Api api, String name) {
        byte[] data = new byte[RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(data);
        api.submit(
                Api.checkpointedJob(name, 1, "true", "DATA", Base64.getEncoder().encodeToString(data)));
        api.cancel(name);
    }

    private static Duration replace(ProcessCluster cluster, Api api, int server)
            throws IOException, InterruptedException {
        ServerConfig config = cluster.layout().config(server);
        cluster.killServer(server);
        api.client()
                .call(
                        ClusterGrpc.getRemoveServerMethod(),
                        RemoveServerRequest.newBuilder()
                                .setServerId(config.serverId())
                                .build(),
                        CALL);
        Directories.delete(config.dataDir());
        long began = System.nanoTime();
        cluster.joinServer(server);
        AddServerRequest add = AddServerRequest.newBuilder()
                .setClientAddress(cluster.layout().endpoint(server).toString())
                .build();
        new StallTimeout(JOIN_MAX)
                .awaitNone(
                        () -> api.client()
                                                .call(ClusterGrpc.getAddServerMethod(), add, CALL)
                                                .getServer()
                                                .getRole()
                                        == ServerRole.SERVER_ROLE_FOLLOWER
                                ? 0
                                : 1,
                        Duration.ofSeconds(1),
                        () -> config.serverId() + " does not join");
        return Duration.ofNanos(System.nanoTime() - began);
    }
}
