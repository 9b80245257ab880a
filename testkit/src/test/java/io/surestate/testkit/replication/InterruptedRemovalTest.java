package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.server.datadir.FirstStart;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.raft.RatisLog;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader of a later term completes the removal of a server. */
@Tag("replication")
class InterruptedRemovalTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    @Test
    void thatLeaderAddsTheServerAgain() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        try (JvmCluster cluster = JvmCluster.start(layout)) {
            int leader = await().atMost(SOON)
                    .until(cluster::leader, Optional::isPresent)
                    .orElseThrow();
            int staying = (leader + 1) % 3;
            int removed = (leader + 2) % 3;
            RatisLog log = (RatisLog) cluster.server(leader).log();
            try (Api api = Api.of(layout)) {
                api.submit(Api.shellJob("before", 1, "true"));
            }

            // The new voters have no quorum, so the leader steps down with the joint configuration in its log.
            cluster.stop(staying);
            assertThat(log.membership().remove("s" + (removed + 1))).failsWithin(SOON);
            assertThat(log.membership().isCommitted()).isFalse();
            // Another leader could undo the removal, so that server is still listed, and does not exit.
            InProcessSsctl ssctl = new InProcessSsctl(
                    directory, Map.of("SSCTL_SERVER", layout.endpoint(leader).toString()));
            assertThat(ssctl.succeed("server list"))
                    .contains(layout.endpoint(removed).toString());
            cluster.stop(removed);
            assertThat(cluster.takeFaults()).isEmpty();
            cluster.restart(staying);
            await().atMost(SOON)
                    .until(() -> log.leadership().leading() && log.membership().isCommitted());
            assertThat(log.voters()).hasSize(2);

            Files.move(layout.config(removed).dataDir(), directory.resolve("removed"));
            cluster.startAlone(removed, FirstStart.JOIN);
            ssctl.succeed("server add --timeout 2m " + layout.endpoint(removed));

            assertThat(log.voters()).extracting(Voter::id).containsExactly("s1", "s2", "s3");
        }
    }
}
