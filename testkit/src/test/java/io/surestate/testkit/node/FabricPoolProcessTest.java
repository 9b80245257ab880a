package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.UserShell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real server and agent, whose storage pool is a directory. */
@Tag("agent")
class FabricPoolProcessTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Test
    void anAmountIsFreeOnlyAfterItsDetachEvenIfTheAgentIsKilled() throws Exception {
        Path pool = Files.createDirectory(directory.resolve("pool"));
        Path busy = Files.createFile(directory.resolve("busy"));
        Path hook = UserShell.script(directory.resolve("hook"), """
                volume=%s/$SURESTATE_ATTACHMENT
                if [ $SURESTATE_HOOK = attach ]; then mkdir -p $volume; echo "{\\"path\\": \\"$volume\\"}"
                elif [ -e %s ]; then echo target is busy; exit 1
                else cp $volume/data %s; rm -rf $volume; fi""".formatted(pool, busy, directory));
        Files.writeString(directory.resolve("pool.yaml"), "fabricpool: {name: nvme, type: STORAGE, capacity: 10Gi}\n");
        ClusterLayout layout = ClusterLayout.of(directory, 1).withLongLease();
        UserShell shell = new UserShell(layout);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.addAgentConfig("n1", "hooks: {attach: {program: %s}, detach: {program: %s}}".formatted(hook, hook));
            cluster.startAgent("n1", "0", "1Gi");
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> api.node("n1").getNode().getSpec().getAttachesPools());

            UserShell.Result submitted =
                    shell.run("ssctl apply -f pool.yaml && ssctl job run --name j --pooled-storage 4Gi"
                            + " -- sh -c 'echo $SURESTATE_POOLED_STORAGE_POOL >$SURESTATE_POOLED_STORAGE_PATH/data'");
            assertThat(submitted.exitCode()).as(submitted.output()).isZero();
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(
                                    api.node("n1").getNode().getStatus().getConditionsList())
                            .anyMatch(one -> one.getName().equals("detach")
                                    && one.getReason().contains("target is busy")));
            cluster.killAgent("n1");
            assertThat(shell.run("ssctl topology show").output())
                    .contains("fabricpool nvme  storage  6Gi of 10Gi free", "nodes n1");

            Files.delete(busy);
            cluster.restartAgent("n1");
            await().atMost(SOON)
                    .until(() -> api.job("j").getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED);
            assertThat(pool).isEmptyDirectory();
            assertThat(directory.resolve("data")).hasContent("nvme");
            assertThat(api.node("n1").getUsage().getAllocations()).isZero();
        }
    }

    @Test
    void aRestartInPlaceKeepsTheVolumeAndItsFiles() throws Exception {
        Path pool = Files.createDirectory(directory.resolve("pool"));
        Path hook = UserShell.script(directory.resolve("hook"), """
                volume=%s/$SURESTATE_ATTACHMENT; echo $SURESTATE_HOOK >>%s/calls
                if [ $SURESTATE_HOOK = attach ]; then mkdir -p $volume; echo "{\\"path\\": \\"$volume\\"}"
                else rm -rf $volume; fi""".formatted(pool, directory));
        Files.writeString(directory.resolve("pool.yaml"), "fabricpool: {name: nvme, type: STORAGE, capacity: 8Gi}\n");
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.addAgentConfig("n1", "hooks: {attach: {program: %s}, detach: {program: %s}}".formatted(hook, hook));
            cluster.startAgent("n1", "0-1", "1Gi");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 1);
            assertThat(new UserShell(layout).run("ssctl apply -f pool.yaml").exitCode())
                    .isZero();
            // Rank 0 crashes once both have written to their volumes, and each needs its file in the second attempt.
            String script = """
                    cd $SURESTATE_POOLED_STORAGE_PATH; [ $SURESTATE_ATTEMPT = 1 ] || exec test -e cache
                    touch cache; [ $RANK = 0 ] || exec sleep 1000
                    until [ $(ls ../*/cache | wc -l) = 2 ]; do sleep 0.1; done; exit 1""";
            Job.Builder job = Api.checkpointedJob("j", 2, script, "UNUSED", "").toBuilder();
            job.getSpecBuilder()
                    .setOnLeaseEnd(LeaseEnd.LEASE_END_KEEP)
                    .getRetryBuilder()
                    .setMaxAttempts(2);
            job.getSpecBuilder().getGroupsBuilder(0).getResourcesBuilder().setPooledStorageBytes(4L << 30);
            api.submit(job.build());

            await().atMost(SOON).until(() -> api.job("j").getJob().getStatus().getFinishedMillis() > 0);
            assertThat(api.job("j").getJob().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED);
            assertThat(directory.resolve("calls")).hasContent("attach\nattach\ndetach\ndetach");
            assertThat(pool).isEmptyDirectory();
        }
    }
}
