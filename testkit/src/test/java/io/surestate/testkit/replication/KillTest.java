package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.StateDigest;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.SubmitLoad;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SIGKILL under load: nothing acknowledged is lost, nothing happens twice, and the cluster serves again each time. */
@Tag("safety")
class KillTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private static void awaitMore(SubmitLoad load) {
        int before = load.acknowledged().size();
        await().atMost(SOON).until(() -> load.acknowledged().size() >= before + 10);
    }

    @Test
    void tenLeadersAreKilledUnderLoad() {
        ClusterLayout layout = ClusterLayout.of(directory, 3).withShortLog(500);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            SubmitLoad load = new SubmitLoad(layout, 3);
            try (load) {
                for (int kill = 0; kill < 10; kill++) {
                    awaitMore(load);
                    int leader = Integer.parseInt(api.status().getLeaderId().substring(1)) - 1;
                    cluster.killServer(leader);
                    awaitMore(load);
                    cluster.restartServer(leader);
                }
                awaitMore(load);
            }
            assertThat(load.contradictions(api)).isEmpty();
            Digests.awaitEqual(layout);
        }
    }

    @Test
    void allServersAreKilledAtOnceUnderLoad() {
        ClusterLayout layout = ClusterLayout.of(directory, 3).withShortLog(500);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            SubmitLoad load = new SubmitLoad(layout, 3);
            StateDigest before;
            try (load) {
                awaitMore(load);
                before = Digests.of(layout, 0, 0);
                awaitMore(load);
                for (int server = 0; server < 3; server++) {
                    cluster.killServer(server);
                }
                for (int server = 0; server < 3; server++) {
                    cluster.restartServer(server);
                }
                awaitMore(load);
            }
            assertThat(load.contradictions(api)).isEmpty();
            // The same log goes on: the digest of then is still the digest of that revision, on every server.
            for (int server = 0; server < 3; server++) {
                StateDigest after = Digests.of(layout, server, before.getRevision());
                assertThat(after.getDigest()).isEqualTo(before.getDigest());
            }
            Digests.awaitEqual(layout);
        }
    }
}
