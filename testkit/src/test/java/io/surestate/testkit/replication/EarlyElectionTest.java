package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The election timeout is long enough for an early election to come first, yet a split first vote is repeated in time. */
@Tag("replication")
class EarlyElectionTest {
    private static final ClusterLayout.Timing TIMING = new ClusterLayout.Timing(
            Duration.ofMinutes(5), Duration.ofSeconds(1), Duration.ofSeconds(1), Duration.ofSeconds(15));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followersReplaceAKilledLeaderWithoutWaitingForTheTimeout(boolean oneIsPaused) {
        ClusterLayout layout = ClusterLayout.of(directory, 3).with(TIMING);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = new Api(layout.endpoints(), layout.admin(), Duration.ofMinutes(3))) {
            api.submit(Api.shellJob("before", 1, "true"), "before");
            String leaderId = api.status().getLeaderId();
            int leader = Integer.parseInt(leaderId.substring(1)) - 1;
            // Of equal logs, the lower id is the candidate.
            int candidate = leader == 0 ? 1 : 0;
            int other = leader == 2 ? 1 : 2;
            awaitLog(cluster, candidate, " at " + layout.endpoint(leader));
            awaitLog(cluster, other, " at " + layout.endpoint(leader));

            if (oneIsPaused) {
                cluster.freezeServer(other);
            }
            cluster.killServer(leader);
            if (oneIsPaused) {
                awaitLog(cluster, candidate, "no majority confirms that yet");
                cluster.thawServer(other);
            }
            api.submit(Api.shellJob("after", 1, "true"), "after");

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(cluster.logs()).contains("cannot reconnect to leader " + leaderId));
            assertThat(api.jobs()).extracting(job -> job.getName()).containsExactly("before", "after");
        }
    }

    private static void awaitLog(ProcessCluster cluster, int server, String text) {
        Path log = cluster.log("s" + (server + 1));
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.readString(log).contains(text));
    }
}
