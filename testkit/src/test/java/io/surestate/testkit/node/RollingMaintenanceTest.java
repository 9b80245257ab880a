package io.surestate.testkit.node;

import static io.surestate.testkit.node.SimulatedRacks.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.CheckpointSignal;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.GetResourceRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Maintenance;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.UserShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs rolling maintenances through {@code ssctl} on real servers, with real agents and with simulated racks. */
@Tag("scheduling")
class RollingMaintenanceTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static String run(UserShell shell, int exitCode, String command) throws Exception {
        UserShell.Result result = shell.run(command);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private static Maintenance stored(Api api) {
        GetResourceRequest request = GetResourceRequest.newBuilder()
                .setKind("maintenance")
                .setName("update")
                .build();
        return api.client()
                .call(ConfigurationGrpc.getGetResourceMethod(), request, Duration.ofMinutes(1))
                .getResource()
                .getMaintenance();
    }

    private List<String> lines(String file) throws IOException {
        return Files.exists(directory.resolve(file)) ? Files.readAllLines(directory.resolve(file)) : List.of();
    }

    @Test
    @Tag("smoke")
    void aRackThatFailsStopsTheUpdateUntilItIsResumed() throws Exception {
        try (SimulatedRacks racks = new SimulatedRacks(directory)) {
            racks.start(3);
            UserShell shell = new UserShell(racks.layout);
            Path fault = racks.failRepair(20);

            assertThat(run(shell, 1, "ssctl maintenance start update --level nvlink --stable-after 100ms --wait"))
                    .contains("54 nodes in 3 batches, 1 at a time", "nvl-fake-00000 DONE", "18 of 54 nodes updated")
                    .contains("FAILED: nvl-fake-00018: node fake-00020: the repair hook failed");
            assertThat(run(shell, 0, "ssctl get maintenance update")).containsPattern("nvl-fake-00036 +18 +PENDING");
            assertThat(run(shell, 0, "ssctl get -o yaml")).as("an export").doesNotContain("update");
            Files.delete(fault);
            assertThat(run(shell, 0, "ssctl maintenance resume update --wait")).contains("54 of 54 nodes updated");
            assertThat(racks.nodes()).noneMatch(node -> node.getStatus().hasCordon());
        }
    }

    @Test
    void fiftySixBusyRacksAreUpdatedWithoutARestartAndAServiceKeepsMinReady() throws Exception {
        try (SimulatedRacks racks = new SimulatedRacks(directory)) {
            racks.start(56);
            UserShell shell = new UserShell(racks.layout);
            Files.writeString(directory.resolve("chat.yaml"), """
                    service:
                      name: chat
                      replicas: 3
                      minReady: 3
                      stopDelay: 1s
                      template: {ports: [http], resources: {gpu: 4}, command: [serve], env: {FAKE_RUN_MILLIS: "86400000"}}
                    """);
            run(shell, 0, "ssctl apply -f " + directory.resolve("chat.yaml") + " && ssctl service rollout chat");
            Random random = new Random(1);
            List<String> jobs = IntStream.range(0, 300).mapToObj(i -> "j" + i).toList();
            for (String name : jobs) {
                Job.Builder job = SimulatedRacks.job(name, 1 + random.nextInt(16), 4);
                long millis = 10_000L + random.nextInt(30_000);
                job.getSpecBuilder().setTimeLimitMillis(120_000 + 2 * millis);
                job.getSpecBuilder().getGroupsBuilder(0).getEnvBuilder(0).setValue(Long.toString(millis));
                racks.api.submit(job.build());
            }

            run(shell, 0, "ssctl maintenance start update --level nvlink --max-unavailable 14 --stable-after 1s");

            GetResourceRequest service = GetResourceRequest.newBuilder()
                    .setKind("service")
                    .setName("chat")
                    .build();
            IntSummaryStatistics ready = new IntSummaryStatistics();
            eventually(() -> {
                ready.accept(racks.api
                        .client()
                        .call(ConfigurationGrpc.getGetResourceMethod(), service, Duration.ofMinutes(1))
                        .getResource()
                        .getService()
                        .getStatus()
                        .getReady());
                assertThat(Maintenances.isFinished(stored(racks.api))).isTrue();
            });
            assertThat(ready.getMin()).isEqualTo(3);
            assertThat(racks.nodes())
                    .allMatch(node -> node.getStatus().getHealth().getRepairStartedMillis() > 0);
            eventually(() -> assertThat(jobs)
                    .extracting(name -> racks.api.job(name).getJob().getStatus())
                    .allMatch(status -> status.getPhase() == JobPhase.JOB_PHASE_SUCCEEDED && status.getAttempt() == 1));
        }
    }

    @Test
    void realAgentsRepairOnceThroughAChangeOfLeaderAndAJobMovesWithItsCheckpoint() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 3);
        Path hook = UserShell.script(
                directory.resolve("repair"),
                "cd " + directory + "\necho $SURESTATE_NODE $SURESTATE_MAINTENANCE \"$SURESTATE_REASON\" >> repairs\n"
                        + "until [ -e proceed ]; do sleep 0.1; done\n");
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            for (String node : List.of("n1", "n2")) {
                cluster.addAgentConfig(node, "hooks: {repair: {program: " + hook + "}}");
                cluster.startAgent(node, node.equals("n1") ? "0" : "1", "1Gi");
            }
            await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> api.readyNodes() == 2);
            String program =
                    "i=${SURESTATE_CHECKPOINT##*/}; i=${i:-0}; trap 'i=$((i+7)); : > $SURESTATE_CHECKPOINT_DIR/$i' USR1;"
                            + " echo $i >> " + directory.resolve("starts") + "; while :; do sleep 0.1; done";
            Job.Builder job = Api.checkpointedJob("train", 1, program, "UNUSED", "").toBuilder();
            job.getSpecBuilder()
                    .getCheckpointBuilder()
                    .setIntervalMillis(3_600_000)
                    .setSignal(CheckpointSignal.CHECKPOINT_SIGNAL_SIGUSR1)
                    .setGraceMillis(60_000);
            api.submit(job.build());
            eventually(() -> assertThat(lines("starts")).hasSize(1));
            String busy = api.job("train").getTasks(0).getNode();
            UserShell shell = new UserShell(layout);

            run(
                    shell,
                    0,
                    "ssctl maintenance start update 'n[1-2]' --move-jobs --stable-after 1s --reason 'driver $(590)'");
            eventually(() -> assertThat(lines("repairs")).hasSize(1));
            int leader = Integer.parseInt(api.status().getLeaderId().substring(1)) - 1;
            cluster.killServer(leader);
            Files.createFile(directory.resolve("proceed"));

            assertThat(run(
                            shell,
                            0,
                            "ssctl --server " + layout.endpoints().get((leader + 1) % 3)
                                    + " maintenance status update --wait"))
                    .contains("2 of 2 nodes updated");
            assertThat(lines("repairs"))
                    .containsExactly(
                            (busy.equals("n1") ? "n2" : "n1") + " update driver $(590)",
                            busy + " update driver $(590)");
            eventually(() -> assertThat(lines("starts")).containsExactly("0", "7"));
        }
    }
}
