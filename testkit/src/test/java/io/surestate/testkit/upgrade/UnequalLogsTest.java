package io.surestate.testkit.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.Job;
import io.surestate.client.Credentials;
import io.surestate.client.SurestateException;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CommandOutput;
import io.surestate.testkit.cluster.Digests;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Three servers at an old feature level, whose logs differ in length, are upgraded together. The last release writes those logs. */
@ExtendWith(ReleasedAddressLock.class)
@Tag("upgrades")
class UnequalLogsTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private ClusterLayout layout;

    @Test
    void theRaiseKeepsWhatWasCommittedAndDropsTheRest() throws Exception {
        ReleasedData data = new ReleasedData(Release.V0_3_0, directory);
        data.unpack();
        layout = grown(data.layout());
        try (ProcessCluster cluster = ProcessCluster.of(layout);
                Api api = Api.of(layout)) {
            startOnLastRelease(cluster);
            api.submit(held("on-three"));
            Digests.awaitEqual(layout);
            int leader = Integer.parseInt(api.status().getLeaderId().substring(1)) - 1;
            int second = (leader + 1) % 3;
            int third = (leader + 2) % 3;

            cluster.killServer(third);
            upgrade(cluster, third);
            assertOnlyReplicates(third);
            cluster.killServer(third);
            api.submit(held("on-two"));
            try (Api alone = briefly(leader)) {
                alone.status();
                cluster.killServer(second);
                assertThatThrownBy(() -> alone.submit(held("on-one"))).isInstanceOf(SurestateException.class);
            }
            cluster.killServer(leader);
            assertThat(log(leader)).contains("on-three", "on-two", "on-one");
            assertThat(log(second)).contains("on-two").doesNotContain("on-one");
            assertThat(log(third)).contains("on-three").doesNotContain("on-two");

            upgrade(cluster, second);
            upgrade(cluster, third);
            await().atMost(SOON).ignoreExceptions().until(() -> level(api) == FeatureLevels.OLDEST_SERVED);
            upgrade(cluster, leader);
            api.submit(held("after"));
            await().atMost(SOON).ignoreExceptions().untilAsserted(() -> assertHasCommittedJobs(leader));
            assertHasCommittedJobs(second);
            assertHasCommittedJobs(third);
            Digests.awaitEqual(layout);
        }
    }

    /** Adds two servers. With this election timeout, a leader that has lost its quorum still appends a command. */
    private static ClusterLayout grown(ClusterLayout first) {
        ClusterLayout free = ClusterLayout.of(first.directory(), 3);
        ClusterLayout.Timing timing = first.timing();
        return new ClusterLayout(
                first.directory(),
                List.of(
                        first.servers().get(0),
                        free.servers().get(1),
                        free.servers().get(2)),
                free.http(),
                new ClusterLayout.Timing(timing.lease(), timing.margin(), timing.heartbeat(), Duration.ofSeconds(3)),
                free.snapshotEveryEntries(),
                free.logSegment());
    }

    private void startOnLastRelease(ProcessCluster cluster) throws Exception {
        String released = Release.newest().classPath();
        List.of("s1", "s2", "s3").forEach(name -> cluster.useClassPath(name, released));
        cluster.startServer(layout.configAlone(0));
        cluster.joinServer(1);
        cluster.joinServer(2);
        for (int server : List.of(1, 2)) {
            String address = layout.endpoint(server).toString();
            await().atMost(SOON)
                    .until(() -> CommandOutput.of(layout.endpoint(0).toString(), "server", "add", address)
                                    .code()
                            == 0);
        }
    }

    private static void upgrade(ProcessCluster cluster, int server) {
        cluster.useOwnClassPath("s" + (server + 1));
        cluster.restartServer(server);
    }

    private void assertOnlyReplicates(int server) {
        Digests.awaitEqual(layout);
        try (Api follower = briefly(server)) {
            await().atMost(SOON).ignoreExceptions().until(() -> level(follower) == 8);
            assertThatThrownBy(follower::jobs).hasMessageContaining("feature level: 8");
        }
    }

    private void assertHasCommittedJobs(int server) {
        try (Api one = new Api(List.of(layout.endpoint(server)))) {
            assertThat(one.jobs())
                    .extracting(Job::getName)
                    .contains("gang", "on-three", "on-two", "after")
                    .doesNotContain("on-one");
        }
    }

    private Api briefly(int server) {
        return new Api(List.of(layout.endpoint(server)), Credentials.plaintext(), Duration.ofSeconds(3));
    }

    private static int level(Api api) {
        return api.status().getMeta().getFeatureLevel();
    }

    private static Job held(String name) {
        Job.Builder job = Api.shellJob(name, 1, "true").toBuilder();
        job.getSpecBuilder().setHeld(true);
        return job.build();
    }

    /** Returns which of the test's jobs the files of a server's log name. */
    private List<String> log(int server) throws IOException {
        StringBuilder bytes = new StringBuilder();
        try (Stream<Path> files = Files.walk(layout.config(server).dataDir().resolve("raft/log"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                bytes.append(Files.readString(file, ISO_8859_1));
            }
        }
        return Stream.of("on-three", "on-two", "on-one")
                .filter(name -> bytes.indexOf(name) >= 0)
                .toList();
    }
}
