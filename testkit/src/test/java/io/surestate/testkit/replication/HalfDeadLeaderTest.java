package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.WatchFilter;
import io.surestate.client.ClusterView;
import io.surestate.client.Endpoint;
import io.surestate.server.config.ServerConfig.ServerAddress;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.FirstEntries;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.TestHosts.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader that keeps running but cannot do its job. Default timing; the task stops if its node's lease expires. */
@Tag("safety")
class HalfDeadLeaderTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String AGENT = "n1";

    @TempDir
    static Path directory;

    private static TestHosts hosts;
    private static ProcessCluster cluster;
    private static Api api;

    private int leader;
    private long takeoversBefore;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(
                TestHosts.missing().isEmpty(),
                () -> "skipped: " + TestHosts.missing().orElseThrow());
        assumeTrue(run("sh", "-c", "command -v nft && command -v cc") == 0, "skipped: needs nftables and gcc");
        Path library = directory.resolve("hung_disk.so");
        assertThat(run("cc", "-shared", "-fPIC", "-o", library.toString(), "src/test/c/hung_disk.c", "-ldl"))
                .isZero();
        hosts = TestHosts.open(3);
        List<ServerAddress> servers = hosts.all().stream()
                .map(host -> new ServerAddress("s" + host.number(), host.address() + ":7301", host.address() + ":7300"))
                .toList();
        ClusterLayout ports = ClusterLayout.of(directory, 3);
        ClusterLayout layout =
                new ClusterLayout(directory, servers, ports.http(), ports.timing(), 100_000, "4Mi").withDefaultTiming();
        cluster = ProcessCluster.of(layout);
        for (int server = 0; server < 3; server++) {
            String id = "s" + (server + 1);
            cluster.useHost(id, hosts.all().get(server));
            cluster.useEnvironment(
                    id,
                    Map.of(
                            "LD_PRELOAD", library.toString(),
                            "HUNG_DIR", layout.config(server).dataDir() + "/",
                            "HUNG_WHILE", hungFlag(server).toString()));
            cluster.bootstrapServer(server);
        }
        FirstEntries.await(layout, cluster::close);
        api = new Api(layout.endpoints(), layout.admin(), Duration.ofSeconds(10));
        cluster.startAgent(AGENT, "0", "1Gi");
        await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 1);
        try (Api patient = new Api(layout.endpoints(), layout.admin(), SOON)) {
            patient.submit(Api.checkpointedJob("train", 1, "sleep 3600", "UNUSED", ""));
        }
        await().atMost(SOON)
                .until(() -> api.job("train").getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            api.close();
            cluster.close();
        }
        if (hosts != null) {
            hosts.close();
        }
    }

    @BeforeEach
    void findLeader() throws IOException {
        Digests.awaitEqual(cluster.layout());
        awaitLeaseRenewal();
        leader = Integer.parseInt(api.status().getLeaderId().substring(1)) - 1;
        takeoversBefore = takeovers();
    }

    @AfterEach
    void heal() throws IOException {
        Files.deleteIfExists(hungFlag(leader));
        leaderHost().unblock();
    }

    @Test
    void aLeaderWhoseDiskHangsIsReplaced() throws IOException {
        List<Endpoint> leaderFirst = new ArrayList<>(cluster.layout().endpoints());
        Collections.rotate(leaderFirst, -leader);
        try (Api watcher = new Api(leaderFirst);
                ClusterView view = ClusterView.open(
                        watcher.client(), WatchFilter.getDefaultInstance(), work -> new Thread(work).start())) {
            await().atMost(SOON).until(() -> view.staleness().connected());
            Files.createFile(hungFlag(leader));

            assertClusterServes();

            long revision = api.status().getRevision();
            await("a watch leaves the old leader")
                    .atMost(SOON)
                    .until(() -> view.staleness().revision() >= revision);
        }
        assertThat(cluster.logs()).contains("leader s" + (leader + 1) + " commits nothing");
    }

    @ParameterizedTest
    @CsvSource({"input, 7300", "output, 7300", "input, 7301", "output, 7301"})
    void aBlockedPortOfTheLeaderStopsNothing(String hook, int port) throws IOException {
        leaderHost().block(hook, port);

        assertClusterServes();
        assertThat(takeovers()).as("terms of the old leader").isEqualTo(takeoversBefore);
    }

    @Test
    void watchesLeaveAServerThatIsCutOffFromTheOthers() {
        Endpoint cut = cluster.layout().endpoint(leader);
        Executor thread = work -> new Thread(work).start();
        try (Api ofAll = Api.of(cluster.layout());
                Api ofOne = new Api(List.of(cut))) {
            ofAll.client().endpoints().hint(cut.toString());
            try (ClusterView moves = ClusterView.open(ofAll.client(), WatchFilter.getDefaultInstance(), thread);
                    ClusterView stays = ClusterView.open(ofOne.client(), WatchFilter.getDefaultInstance(), thread)) {
                await().atMost(SOON)
                        .until(() -> moves.staleness().connected()
                                && stays.staleness().connected());

                leaderHost().cutOffFromOtherHosts();

                await().atMost(SOON).until(() -> !stays.staleness().connected());
                long revision = api.submit(Api.shellJob("unseen", 1, "true")).getRevision();
                await().atMost(SOON).until(() -> moves.staleness().revision() >= revision);
                leaderHost().unblock();
                await().atMost(SOON).until(() -> stays.staleness().revision() >= revision);
            }
        }
    }

    @Test
    void aLeaderThatLosesPacketsIsReplacedAndDoesNotComeBack() throws IOException {
        leaderHost().losePackets(30);

        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> !api.status().getLeaderId().matches("s" + (leader + 1) + "|"));
        assertClusterServes();
        assertThat(takeovers()).isEqualTo(takeoversBefore);
    }

    /** Its first attempt would last an hour. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aClientDoesNotWaitForAFrozenLeaderOrFollower(int offset) throws Exception {
        int frozen = (leader + offset) % 3;
        List<Endpoint> frozenFirst = new ArrayList<>(cluster.layout().endpoints());
        Collections.rotate(frozenFirst, -frozen);
        try (Api patient = new Api(frozenFirst, cluster.layout().admin(), Duration.ofHours(3))) {
            cluster.freezeServer(frozen);
            String name = "j" + UUID.randomUUID();

            assertThat(CompletableFuture.supplyAsync(() -> patient.submit(Api.shellJob(name, 1, "true"))))
                    .succeedsWithin(SOON);
        } finally {
            cluster.thawServer(frozen);
        }
    }

    private long takeovers() throws IOException {
        return Files.readAllLines(cluster.log("s" + (leader + 1))).stream()
                .filter(line -> line.contains("Became leader"))
                .count();
    }

    private static void assertClusterServes() throws IOException {
        String name = "j" + UUID.randomUUID();
        await().atMost(SOON).ignoreExceptions().until(() -> api.submit(Api.shellJob(name, 1, "true"), name) != null);
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> api.job(name).getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED);
        awaitLeaseRenewal();
        assertThat(api.job("train").getJob().getStatus())
                .matches(status -> status.getAttempt() == 1 && status.getPhase() == JobPhase.JOB_PHASE_RUNNING);
    }

    private static void awaitLeaseRenewal() throws IOException {
        Path deadline = cluster.agentDirectory(AGENT).resolve("keeper/deadline");
        String before = Files.readString(deadline);
        await().atMost(SOON).until(() -> !Files.readString(deadline).equals(before));
    }

    private Host leaderHost() {
        return hosts.all().get(leader);
    }

    private static Path hungFlag(int server) {
        return directory.resolve("hung-" + server);
    }

    private static int run(String... command) throws Exception {
        return new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }
}
