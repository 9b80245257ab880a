package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.RestartScope;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A trainer and two workers on a real agent. Each run prints its variables, and notes where its peers file is. */
@Tag("scheduling")
class IndependentTasksWireTest {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String PROGRAM = """
            echo "run $SURESTATE_GROUP $SURESTATE_ATTEMPT rank $RANK of $WORLD_SIZE, master ${MASTER_PORT:+set}, steps ${SURESTATE_CHECKPOINT_DIR:+set}"
            echo "$SURESTATE_PEERS" >"$OUT/$SURESTATE_GROUP"
            exec sleep infinity
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Tag("smoke")
    void rolesRestartAloneAndFindEachOther() throws IOException {
        ClusterLayout layout = ClusterLayout.of(directory, 1).withLongLease();
        try (ProcessCluster cluster = ProcessCluster.withEmbeddedServers(layout);
                Api api = Api.of(layout)) {
            cluster.startAgent("n1", "0", "2Gi");
            InProcessSsctl ssctl = new InProcessSsctl(
                    directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
            api.submit(job());
            awaitPeers("trainer/0#1 worker/0#1 worker/1#1");
            assertThat(peers().findValuesAsText("http")).hasSize(3).doesNotHaveDuplicates();

            ssctl.succeed("job signal rl/worker/1 KILL");
            awaitPeers("trainer/0#1 worker/0#1 worker/1#2");
            assertThat(api.job("rl").getJob().getStatus().getAttempt()).isOne();

            cluster.killAgent("n1");
            cluster.restartAgent("n1");
            ssctl.succeed("job signal rl/trainer/0 KILL");
            awaitPeers("trainer/0#2 worker/0#1 worker/1#2");

            assertThat(ssctl.succeed("logs rl --attempt 1"))
                    .contains(
                            "run worker 1 rank 1 of 2, master , steps \n",
                            "run trainer 1 rank 0 of 1, master set, steps set");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    ssctl.succeed("logs rl --attempt 2").lines())
                            .hasSize(2));
            Path file = peersFile();
            api.cancel("rl");
            await().atMost(PATIENCE).until(() -> Files.notExists(file.getParent()));
        }
    }

    @Test
    void aReaderGetsTheFailedAttemptOfATaskThatWaitsForItsBackoff() {
        ClusterLayout layout = ClusterLayout.of(directory, 1).withLongLease();
        try (ProcessCluster cluster = ProcessCluster.withEmbeddedServers(layout);
                Api api = Api.of(layout)) {
            cluster.startAgent("n1", "0", "2Gi");
            InProcessSsctl ssctl = new InProcessSsctl(
                    directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
            Job.Builder job = Api.shellJob("rl", 1, "echo boom | tee file; exit 1").toBuilder();
            job.getSpecBuilder().getGroupsBuilder(0).setRestart(RestartScope.RESTART_SCOPE_TASK);
            job.getSpecBuilder().getRetryBuilder().setBackoffMillis(600_000);
            api.submit(job.build());
            await().atMost(PATIENCE)
                    .until(() -> api.job("rl").getTasks(0).getStage().equals("backoff"));

            assertThat(ssctl.succeed("logs rl")).isEqualTo("boom\n");
            ssctl.succeed("job fetch rl file --to " + directory);
            assertThat(directory.resolve("file")).hasContent("boom");
        }
    }

    private Job job() {
        Job.Builder job = Api.checkpointedJob("rl", 2, PROGRAM, "OUT", directory.toString()).toBuilder();
        JobSpec.Builder spec = job.getSpecBuilder().addPorts("http");
        spec.addGroups(0, spec.getGroups(0).toBuilder().setName("trainer").setCount(1));
        spec.getGroupsBuilder(1).setRestart(RestartScope.RESTART_SCOPE_TASK);
        return job.build();
    }

    private Path peersFile() throws IOException {
        return Path.of(Files.readString(directory.resolve("worker")).strip());
    }

    private JsonNode peers() throws IOException {
        return new JsonMapper().readTree(peersFile().toFile());
    }

    private void awaitPeers(String expected) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(peers().propertyStream()
                                .flatMap(group -> group.getValue()
                                        .valueStream()
                                        .map(task ->
                                                group.getKey() + "/" + task.get("index") + "#" + task.get("attempt"))))
                        .containsExactly(expected.split(" ", -1)));
    }
}
