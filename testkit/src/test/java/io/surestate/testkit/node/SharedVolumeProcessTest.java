package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.JobPhase;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.UserShell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real server and two agents with one core each, whose shared pool is a directory. */
@Tag("agent")
class SharedVolumeProcessTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final List<String> NODES = List.of("n1", "n2");

    @TempDir
    Path directory;

    @Test
    void twoNodesShareOneVolumeWhichOnlyAHookThatKnowsItAttachesAndDeletes() throws Exception {
        Path pool = Files.createDirectory(directory.resolve("pool"));
        Path outdated = directory.resolve("outdated");
        Path hook = UserShell.script(directory.resolve("hook"), """
                [ ! -e %s ] || exit 0
                volume=%s/$SURESTATE_VOLUME; echo $SURESTATE_HOOK >>%s/calls
                case $SURESTATE_HOOK in attach) mkdir -p $volume ;; delete) rm -rf $volume ;; esac
                echo "{\\"path\\": \\"$volume\\", \\"volume\\": \\"$SURESTATE_VOLUME\\"}\"""".formatted(outdated, pool, directory));
        Files.writeString(directory.resolve("pool.yaml"), "fabricpool: {name: nfs, type: SHARED, capacity: 5Gi}\n");
        // Each task fails once, finds its own file again, and ends when it has read the other's and the test lets it.
        Files.writeString(directory.resolve("job.yaml"), """
                name: j
                sharedVolume: {pool: nfs, size: 4Gi}
                groups:
                  - name: main
                    count: 2
                    restart: TASK
                    resources: {cpu: 1, memory: 64Mi}
                    command:
                      - sh
                      - -c
                      - |
                        cd $SURESTATE_POOLED_SHARED_PATH; [ -e $SURESTATE_NODE ] || { touch $SURESTATE_NODE; exit 1; }
                        until [ -e n1 -a -e n2 ]; do sleep 0.1; done; touch saw-$SURESTATE_NODE
                        until [ -e finish ]; do sleep 0.1; done
                """);
        ClusterLayout layout = ClusterLayout.of(directory, 1).withLongLease();
        UserShell shell = new UserShell(layout);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            for (String node : NODES) {
                cluster.addAgentConfig(
                        node, "hooks: {attach: {program: %s}, detach: {program: %s}}".formatted(hook, hook));
                cluster.startAgent(node, "0", "1Gi");
            }
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 2);
            UserShell.Result submitted = shell.run("ssctl apply -f pool.yaml && ssctl job submit -f job.yaml");
            assertThat(submitted.exitCode()).as(submitted.output()).isZero();
            await().atMost(SOON)
                    .until(() -> !api.job("j")
                            .getJob()
                            .getStatus()
                            .getSharedVolumeId()
                            .isEmpty());
            Path volume = pool.resolve(api.job("j").getJob().getStatus().getSharedVolumeId());
            await().atMost(SOON)
                    .until(() -> NODES.stream().allMatch(node -> Files.exists(volume.resolve("saw-" + node))));
            assertThat(Files.readAllLines(directory.resolve("calls")))
                    .containsOnly("attach", "detach")
                    .hasSize(6);

            // A hook that ignores the deletion frees nothing, and an agent that restarts takes the order up again.
            Files.createFile(outdated);
            Files.createFile(volume.resolve("finish"));
            await().atMost(SOON)
                    .until(() -> api.job("j").getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED);
            await().atMost(SOON)
                    .until(() -> api.node("n1").getNode().getStatus().getConditionsList().stream()
                            .anyMatch(one -> one.getName().equals("detach")
                                    && one.getReason().contains("does not support shared volumes")));
            assertThat(shell.run("ssctl topology show").output()).contains("fabricpool nfs  shared  1Gi of 5Gi free");
            cluster.killAgent("n1");
            assertThat(volume).exists();
            Files.delete(outdated);
            cluster.restartAgent("n1");
            await().atMost(SOON)
                    .until(() -> NODES.stream()
                            .allMatch(node -> api.node(node).getUsage().getAllocations() == 0));
            assertThat(pool).isEmptyDirectory();

            Files.createFile(outdated);
            UserShell.Result refused = shell.run("ssctl job run --name k --shared-volume nfs:5Gi -- true");
            assertThat(refused.exitCode()).as(refused.output()).isZero();
            await().atMost(SOON).until(() -> api.job("k").getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_FAILED);
            assertThat(api.job("k").getJob().getStatus().getReason()).contains("does not support shared volumes");
        }
    }
}
