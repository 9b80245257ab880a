package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.GetOutcomeRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.RequestsGrpc;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers keep a large outcome only in their databases. */
@Tag("replication")
@Tag("smoke")
class LargeOutcomesTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @Test
    void aRepeatedSubmissionGetsItsWholeAnswerFromAnotherLeaderAndAfterARestart() {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        Job job = Api.checkpointedJob("large", 1, "true", "DATA", "x".repeat(50_000));
        try (JvmCluster cluster = JvmCluster.start(layout);
                Api api = new Api(layout.endpoints(), layout.admin(), SOON)) {
            SubmitJobResponse first = api.submit(job, "r1");
            api.cancel("large");
            assertThat(first.getSerializedSize()).isGreaterThan(50_000);

            int leader = await().atMost(SOON)
                    .until(cluster::leader, Optional::isPresent)
                    .orElseThrow();
            cluster.stop(leader);
            assertRemembered(api, job, first);

            IntStream.range(0, layout.size()).forEach(cluster::stop);
            IntStream.range(0, layout.size()).forEach(cluster::restart);
            assertRemembered(api, job, first);
        }
    }

    private static void assertRemembered(Api api, Job job, SubmitJobResponse first) {
        assertThat(api.submit(job, "r1")).isEqualTo(first);
        for (boolean seal : List.of(false, true)) {
            GetOutcomeRequest request = GetOutcomeRequest.newBuilder()
                    .setRequestId("r1")
                    .setSeal(seal)
                    .build();
            assertThat(api.client()
                            .call(RequestsGrpc.getGetOutcomeMethod(), request, SOON)
                            .getJob())
                    .isEqualTo(first.getJob());
        }
    }
}
