package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Frameworks;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.UserShell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code ssctl node test --pairs} on real agents. */
class NodePairsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static void startAgents(ProcessCluster cluster, Api api, int count) {
        IntStream.rangeClosed(1, count).forEach(i -> cluster.startAgent("n" + i, "0-1", "2Gi"));
        await().atMost(LIMIT).ignoreExceptions().until(() -> api.readyNodes() == count);
    }

    @Test
    @Tag("agent")
    void aHangingNodeIsCordonedWithinTheLimitAndABrokenCommandBlamesNone() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        UserShell shell = new UserShell(layout);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            startAgents(cluster, api, 4);
            String test = "ssctl node test --pairs 'n[1-4]' ";
            UserShell.Result broken = shell.run(test + "--cordon -- false");
            assertThat(broken.output()).contains("No pair passed").doesNotContain("cordoned");
            assertThat(broken.exitCode()).isOne();

            String twoBad = "-- sh -c 'case $SURESTATE_NODE in n1|n2) exit 1; esac'";
            assertThat(shell.run(test + "--cordon -o name " + twoBad).output())
                    .contains("drainPercent allows 1")
                    .containsPattern("(?m)^n1\\nn2$");

            // Rank 0 reports for both nodes, after more output than is read.
            String halved = "-- sh -c 'seq 100000; grep -q ^n3 $SURESTATE_HOSTFILE && b=180 || b=360;"
                    + " [ $RANK != 0 ] || echo \"# Avg bus bandwidth    : $b \"'";
            assertThat(shell.run(test + halved).output())
                    .containsPattern("n3 +slow .* 180.0 GB/s, and the median is 360.0 GB/s")
                    .contains("3 of 4 nodes passed");

            UserShell.Result hung =
                    shell.run(test + "--cordon --time-limit 3s -- sh -c '[ $SURESTATE_NODE != n2 ] || sleep 1000'");
            assertThat(hung.output()).containsPattern("n2 +failed, cordoned").contains("3 of 4 nodes passed");
            assertThat(api.node("n2").getNode().getStatus().hasCordon()).isTrue();

            api.submit(Api.shellJob("busy", 1, "exec sleep 1000"));
            await().atMost(LIMIT)
                    .until(() -> !api.job("busy").getTasks(0).getNode().isEmpty());
            UserShell.Result busy = shell.run(test + "--wait 3s -o json -- true");
            assertThat(busy.output())
                    .contains("NOT_TESTED", "\"passed\" : true")
                    .doesNotContain("FAILED");
            assertThat(shell.run("ssctl job cancel busy; ssctl node test --pairs n1,n3,n4 -- true")
                            .exitCode())
                    .isZero();
            assertThat(shell.run("ssctl node test --pairs n1,absent -- true").output())
                    .contains("absent");
            assertThat(shell.run("ssctl node test --pairs n1,n3 n4 -- true").exitCode())
                    .isEqualTo(2);

            Path started = directory.resolve("started");
            shell.run("ssctl node test --pairs n1,n3,n4 -- sh -c 'touch " + started + "; exec sleep 1000' & until [ -e "
                    + started + " ]; do sleep 0.1; done; kill $!; wait");
            await().atMost(LIMIT)
                    .until(() ->
                            api.jobs().stream().allMatch(job -> job.getStatus().getFinishedMillis() != 0));
        }
    }

    @Test
    @Tag("agent")
    void aClosedRackIsTestedAndStaysClosed() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        UserShell shell = new UserShell(layout);
        List<String> rack = List.of("n1", "n2", "n3");
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            rack.forEach(node -> cluster.addAgentConfig(node, "domains: [{level: rack, name: r7}]"));
            cluster.addAgentConfig("n3", "hooks: {checks: [{name: fan, program: /bin/false}]}");
            startAgents(cluster, api, 3);
            shell.run("ssctl node cordon n1 --reason new && ssctl node drain n2 --reason firmware --deadline 1s");
            Supplier<List<String>> reasons = () -> rack.stream()
                    .map(node ->
                            api.node(node).getNode().getStatus().getCordon().getReason())
                    .toList();
            await().atMost(LIMIT).until(() -> !reasons.get().contains(""));
            List<String> before = reasons.get();
            api.submit(Api.shellJob("user", 1, "true"));

            for (String byName : List.of("n1 n2", "--pairs n1,n2 -- touch " + directory.resolve("loaded"))) {
                UserShell.Result skipped = shell.run("ssctl node test " + byName);
                assertThat(skipped.output()).contains("--include-cordoned");
                assertThat(skipped.exitCode()).isOne();
            }
            assertThat(directory.resolve("loaded")).doesNotExist();
            assertThat(shell.run("ssctl node test --domain r7").output())
                    .containsPattern("(?s)n1 +devices.*n2 +devices.*n3 +devices");
            String slow =
                    " -- sh -c 'grep -q ^n1 $SURESTATE_HOSTFILE && b=22 || b=360; echo \"# Avg bus bandwidth : $b\"'";
            assertThat(shell.run("ssctl node test --cordon --domain-of n2 --pairs" + slow)
                            .output())
                    .containsPattern("n1 +slow")
                    .contains("2 of 3 nodes passed", "n1 keeps the cordon");
            assertThat(shell.run("ssctl node test --include-cordoned --pairs n1,n2" + slow)
                            .output())
                    .contains("n1,n2: There was nothing to compare");
            assertThat(shell.run("ssctl node test --pairs --domain r7 --min-bandwidth 400Gbps" + slow)
                            .output())
                    .containsPattern("n1 +slow .*--min-bandwidth is 50")
                    .contains("2 of 3 nodes passed");
            assertThat(shell.run("ssctl node test --include-cordoned --pairs n2,n3 --min-bandwidth 1GB/s -- true")
                            .output())
                    .contains("printed no bus bandwidth", "0 of 2");
            assertThat(shell.run("ssctl node test --include-cordoned --pairs n2,n3 --expect-devices npu:8 -- true")
                            .output())
                    .containsPattern("n2 +failed .*npu:8 is expected");

            // One test runs and one waits for it, while ssctl and the leader are killed.
            shell.run(
                    "ssctl node test --include-cordoned --pairs n1,n2 -- sh -c 'touch %1$s/started; until [ -e %1$s/go ]; do sleep 0.1; done' & until [ -e %1$s/started ]; do sleep 0.1; done; kill -9 $!"
                            .formatted(directory));
            Job.Builder next = Api.shellJob("next", 1, "true").toBuilder();
            next.getSpecBuilder()
                    .setIgnoreCordons(true)
                    .setNoRequeue(true)
                    .clearRetry()
                    .setTimeLimitMillis(60_000)
                    .getGroupsBuilder(0)
                    .setExclusive(true)
                    .addNodeSelector("name=n2");
            api.submit(next.build());
            cluster.killServer(0);
            cluster.restartServer(0);
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> api.job("next").getPendingReason().contains("its nodes are busy"));
            Files.createFile(directory.resolve("go"));
            assertThat(shell.run("ssctl job wait next").exitCode()).isZero();
            assertThat(reasons.get()).isEqualTo(before);
            assertThat(api.job("user").getJob().getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        }
    }

    @Test
    @Tag("frameworks")
    void glooFindsTheNodeWithoutANetwork() throws Exception {
        Path python = Frameworks.bin("python").resolve("python");
        Path example = Path.of("../conf/examples/node-test/all-reduce.py").toAbsolutePath();
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        UserShell shell = new UserShell(layout);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            startAgents(cluster, api, 3);
            Path program = UserShell.script(
                    directory.resolve("collective"),
                    "export GLOO_SOCKET_IFNAME=lo; [ $SURESTATE_NODE != n3 ] || GLOO_SOCKET_IFNAME=absent0\nexec "
                            + python + " " + example);
            UserShell.Result result = shell.run("ssctl node test --pairs 'n[1-3]' -- " + program);
            assertThat(result.output()).containsPattern("n3 +failed +n1,n2").contains("2 of 3 nodes passed");
        }
    }
}
