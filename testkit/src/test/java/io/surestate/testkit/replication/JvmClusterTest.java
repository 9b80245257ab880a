package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.client.SurestateException;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.SubmitLoad;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JvmClusterTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    /** Digests of all servers at the newest revision that all of them have. */
    private static Set<String> digests(ClusterLayout layout) {
        long common = IntStream.range(0, layout.size())
                .mapToLong(server -> digestOf(layout, server, 0).getDigest().getRevision())
                .min()
                .orElseThrow();
        return IntStream.range(0, layout.size())
                .mapToObj(server -> digestOf(layout, server, common).getDigest().getDigest())
                .collect(Collectors.toSet());
    }

    private static io.surestate.api.v1.GetDigestResponse digestOf(ClusterLayout layout, int server, long revision) {
        try (Api one = new Api(java.util.List.of(layout.endpoint(server)))) {
            return one.digest(revision);
        }
    }

    @Test
    void everyServerTakesEveryRequestAndAllAgree() {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        try (JvmCluster cluster = JvmCluster.start(layout)) {
            for (int server = 0; server < 3; server++) {
                try (Api api = new Api(java.util.List.of(layout.endpoint(server)))) {
                    SubmitJobResponse submitted = api.submit(Api.shellJob("via-" + server, 2, "true"));
                    assertThat(submitted.getJob().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
                    assertThat(api.job("via-" + server).getJob().getUid())
                            .isEqualTo(submitted.getJob().getUid());
                    await().atMost(Duration.ofSeconds(20))
                            .until(() -> api.job("via-0").getPendingReason().startsWith("no schedulable node"));
                }
            }
            assertThat(cluster.leader()).isPresent();
            assertThat(digests(layout)).hasSize(1);
        }
    }

    @Test
    @Tag("replication")
    @Tag("smoke")
    void aServerStopsWhateverItsLogStillCommits() throws Exception {
        stopUnderLoad(2);
    }

    @Test
    @Tag("replication")
    void aServerStopsEachTimeWhateverItsLogStillCommits() throws Exception {
        stopUnderLoad(6);
    }

    private void stopUnderLoad(int stops) throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        try (JvmCluster cluster = JvmCluster.start(layout);
                SubmitLoad load = new SubmitLoad(layout, 3)) {
            for (int stop = 0; stop < stops; stop++) {
                load.awaitMore(10);
                CompletableFuture.runAsync(() -> cluster.stop(0)).get(2, TimeUnit.MINUTES);
                cluster.restart(0);
            }
        }
    }

    @Tag("slow")
    @Test
    void aRetriedRequestGetsItsFirstAnswerThroughALeaderChange() {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        try (JvmCluster cluster = JvmCluster.start(layout);
                Api api = Api.of(layout)) {
            Job job = Api.shellJob("once", 1, "true");
            SubmitJobResponse first = api.submit(job, "my-request");
            cluster.stop(cluster.leader().orElseThrow());
            SubmitJobResponse second = api.submit(job, "my-request");
            assertThat(second).isEqualTo(first);
            assertThatThrownBy(() -> api.submit(Api.shellJob("other", 1, "true"), "my-request"))
                    .isInstanceOfSatisfying(
                            SurestateException.class,
                            refused -> assertThat(refused.detail().getCode())
                                    .isEqualTo(ErrorCode.ERROR_CODE_REQUEST_ID_REUSED));
        }
    }

    @Test
    @Tag("replication")
    @Tag("smoke")
    void replicasAgreeAfterARestartFromASnapshotAndAfterAnInstall() throws IOException {
        ClusterLayout layout = ClusterLayout.of(directory, 3).withShortLog(100);
        try (JvmCluster cluster = JvmCluster.start(layout);
                Api api = Api.of(layout)) {
            api.submit(Api.shellJob("first", 1, "true"));
            int leader = cluster.leader().orElseThrow();
            int lagging = (leader + 1) % 3;
            int restarted = (leader + 2) % 3;
            long digestAtStop = digestOf(layout, lagging, 0).getDigest().getRevision();
            cluster.stop(lagging);
            for (int i = 0; i < 300; i++) {
                api.submit(Api.shellJob("job-" + i, 3, "true # " + "fills the log ".repeat(150)));
            }
            cluster.restart(restarted);
            assertThat(RaftLogs.firstIndex(layout.config(leader).dataDir())).isGreaterThan(digestAtStop);
            cluster.restart(lagging);
            await().atMost(Duration.ofMinutes(2)).until(() -> {
                long newest = digestOf(layout, leader, 0).getDigest().getRevision();
                return digestOf(layout, lagging, 0).getDigest().getRevision() >= newest
                        && digestOf(layout, restarted, 0).getDigest().getRevision() >= newest;
            });
            assertThat(digests(layout)).hasSize(1);
        }
    }

    @Test
    @Tag("replication")
    @Tag("smoke")
    void aLeaderWhoseApplyStallsLetsAnotherLead() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        CountDownLatch diskAnswers = new CountDownLatch(1);
        try (JvmCluster cluster = JvmCluster.start(layout);
                Api api = Api.of(layout)) {
            api.submit(Api.shellJob("before", 1, "true"));
            int stuck = cluster.leader().orElseThrow();
            CountDownLatch held = new CountDownLatch(1);
            CompletableFuture<?> holder = CompletableFuture.runAsync(
                    () -> cluster.server(stuck).core().applyLoop().withEngine(engine -> holdUntil(diskAnswers, held)));
            held.await();
            try {
                await().atMost(SOON).ignoreExceptions().until(() -> {
                    api.submit(Api.shellJob("while", 1, "true"), "while");
                    return true;
                });
                assertThat(cluster.leader()).isPresent().isNotEqualTo(Optional.of(stuck));
                assertThat(readyz(layout, stuck)).contains("state: apply stalled at revision", "(expected: ");
            } finally {
                diskAnswers.countDown();
            }
            holder.get();
            await().atMost(SOON)
                    .until(() -> cluster.server(stuck).log().applyStall().isEmpty());
        }
    }

    private static String readyz(ClusterLayout layout, int server) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + layout.http().get(server) + "/readyz"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static boolean holdUntil(CountDownLatch released, CountDownLatch held) {
        held.countDown();
        try {
            return released.await(2, TimeUnit.MINUTES);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Test
    @Tag("replication")
    @Tag("smoke")
    void withoutAQuorumRequestsAreRefusedInTimeAndServedAgainLater() {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        try (JvmCluster cluster = JvmCluster.start(layout);
                Api api = Api.of(layout)) {
            api.submit(Api.shellJob("before", 1, "true"));
            cluster.stop(0);
            cluster.stop(1);
            try (Api lonely = new Api(java.util.List.of(layout.endpoint(2)))) {
                assertThatThrownBy(() -> lonely.client()
                                .call(
                                        io.surestate.api.v1.JobsGrpc.getGetJobMethod(),
                                        io.surestate.api.v1.GetJobRequest.newBuilder()
                                                .setJob("before")
                                                .build(),
                                        Duration.ofSeconds(4)))
                        .isInstanceOfSatisfying(
                                SurestateException.class,
                                refused -> assertThat(refused.detail().getCategory())
                                        .isEqualTo(ErrorCategory.ERROR_CATEGORY_UNAVAILABLE));
            }
            cluster.restart(0);
            assertThat(api.job("before").getJob().getName()).isEqualTo("before");
        }
    }

    @Tag("slow")
    @Test
    void aClientThatStartsAtAFollowerMovesToTheLeader() {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        try (JvmCluster cluster = JvmCluster.start(layout);
                Api api = Api.of(layout)) {
            api.submit(Api.shellJob("first", 1, "true"));
            int follower = (cluster.leader().orElseThrow() + 1) % layout.size();
            api.client().endpoints().hint(layout.endpoint(follower).toString());
            AtomicInteger jobs = new AtomicInteger();

            await().pollInterval(Duration.ofMillis(1)).atMost(SOON).untilAsserted(() -> {
                api.submit(Api.shellJob("job-" + jobs.incrementAndGet(), 1, "true"));
                assertThat(api.client().endpoints().current())
                        .isEqualTo(cluster.leader().map(layout::endpoint).orElse(null));
            });
        }
    }
}
