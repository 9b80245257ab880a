package io.surestate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The election timeout is long enough for an early election to come first, yet a split first vote is repeated in time. */
class EarlyElectionTest {
    private static final ClusterLayout.Timing TIMING = new ClusterLayout.Timing(
            Duration.ofMinutes(5), Duration.ofSeconds(1), Duration.ofSeconds(1), Duration.ofSeconds(15));

    @TempDir
    private Path folder;

    @Test
    void followersReplaceAKilledLeaderWithoutWaitingForTheTimeout() {
        ClusterLayout layout = ClusterLayout.of(folder, 3).with(TIMING);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = new Api(layout.endpoints(), layout.admin(), Duration.ofMinutes(3))) {
            api.submit(Api.shellJob("before", 1, "true"), "before");
            String leaderId = api.status().getLeaderId();
            int leader = Integer.parseInt(leaderId.substring(1)) - 1;
            for (int distance = 1; distance < layout.size(); distance++) {
                Path log = cluster.log("s" + ((leader + distance) % layout.size() + 1));
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> Files.readString(log).contains(" at " + layout.endpoint(leader)));
            }

            cluster.killServer(leader);
            api.submit(Api.shellJob("after", 1, "true"), "after");

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(cluster.logs()).contains("cannot reconnect to leader " + leaderId));
            assertThat(api.jobs()).extracting(job -> job.getName()).containsExactly("before", "after");
        }
    }
}
