package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.StateDigest;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.SubmitLoad;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SIGKILL under load: nothing acknowledged is lost, nothing happens twice, and the cluster serves again each time. */
@Tag("safety")
class KillTest {
    @TempDir
    private Path directory;

    @Test
    void tenLeadersAreKilledUnderLoad() {
        ClusterLayout layout = ClusterLayout.of(directory, 3).withShortLog(200);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            SubmitLoad load = new SubmitLoad(layout, 3);
            try (load) {
                for (int kill = 0; kill < 10; kill++) {
                    load.awaitMore(10);
                    int leader = Integer.parseInt(api.status().getLeaderId().substring(1)) - 1;
                    cluster.killServer(leader);
                    load.awaitMore(10);
                    cluster.restartServer(leader);
                }
                load.awaitMore(10);
            }
            assertThat(load.contradictions(api)).isEmpty();
            Digests.awaitEqual(layout);
        }
    }

    @Test
    void allServersAreKilledAtOnceUnderLoad() {
        ClusterLayout layout = ClusterLayout.of(directory, 3).withShortLog(200);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            SubmitLoad load = new SubmitLoad(layout, 3);
            StateDigest before;
            try (load) {
                load.awaitMore(10);
                before = Digests.of(layout, 0, 0);
                load.awaitMore(10);
                for (int server = 0; server < 3; server++) {
                    cluster.killServer(server);
                }
                for (int server = 0; server < 3; server++) {
                    cluster.restartServer(server);
                }
                load.awaitMore(10);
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
