package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.WaitCode;
import io.surestate.daemon.ServiceManager;
import io.surestate.server.ServerAssembly;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.datadir.FirstStart;
import io.surestate.server.datadir.RestoreAssembly;
import io.surestate.server.replication.disk.Directories;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.PlantedValues;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a backup that has a job from before the cluster had a key, and a sealed one. */
@Tag("replication")
class RestoreWithoutKeyTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    private static ServerAssembly start(ServerConfig config, FirstStart first) {
        ServerAssembly server = new ServerAssembly(config, first, fault -> {});
        server.start(ServiceManager.ofThisProcess());
        return server;
    }

    /** The job succeeds only if it gets both its script and its variable. */
    private static Job job(String name, String value) {
        Job.Builder job = Api.shellJob(name, 1, "test $PLANTED = " + value).toBuilder();
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .addEnvBuilder()
                .setName("PLANTED")
                .setValue(value);
        return job.build();
    }

    @Test
    void aSealedJobWaitsForItsKeyWhileAnUnsealedOneRuns() throws IOException {
        ClusterLayout layout = ClusterLayout.of(directory, 1).withDefaultTiming();
        ServerConfig withKey = layout.config(0);
        ServerConfig oldWithKey = RestoredClusterTest.renamed(withKey, directory);
        Path safe = Files.move(layout.secretKeyFile(), directory.resolve("safe"));
        Path backup = directory.resolve("backup");
        String plain = PlantedValues.unique();
        String sealed = PlantedValues.unique();
        try (ServerAssembly _ = start(RestoredClusterTest.renamed(layout.config(0), directory), FirstStart.BOOTSTRAP);
                Api api = Api.of(layout)) {
            api.submit(job("unsealed", plain));
        }
        Files.move(safe, layout.secretKeyFile());
        try (ServerAssembly _ = start(oldWithKey, FirstStart.REFUSED);
                Api api = Api.of(layout)) {
            api.submit(job("sealed", sealed));
            RestoredClusterTest.save(api, backup);
        }
        assertThat(PlantedValues.filesWith(plain, backup)).isNotEmpty();
        assertThat(PlantedValues.filesWith(sealed, directory)).isEmpty();

        Files.move(layout.secretKeyFile(), safe);
        Directories.delete(withKey.dataDir());
        new RestoreAssembly(withKey).restore(backup);
        try (ServerAssembly _ = start(withKey, FirstStart.REFUSED);
                ProcessCluster nodes = ProcessCluster.of(layout);
                Api api = Api.of(layout)) {
            nodes.startAgent("n1", "0", "1Gi");
            awaitSuccess(api, "unsealed");

            GetJobResponse waiting = api.job("sealed");
            assertThat(waiting.getJob().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
            assertThat(waiting.getWaitReason().getCode()).isEqualTo(WaitCode.WAIT_CODE_KEY_MISSING);
            assertThat(waiting.getPendingReason()).containsPattern("key \\p{XDigit}{8} in secretKeyFile");
            assertThat(waiting.getJob().getSpec().getGroups(0).getWithheld()).isTrue();
            assertThatThrownBy(() -> api.submit(job("new", sealed))).hasMessageContaining("does not exist");

            Files.move(safe, layout.secretKeyFile());
            awaitSuccess(api, "sealed");
        }
    }

    private static void awaitSuccess(Api api, String name) {
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(api.job(name).getJob().getStatus().getPhase())
                                .isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED));
    }
}
