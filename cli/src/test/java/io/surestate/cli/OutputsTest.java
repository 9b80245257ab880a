package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.ListRefusedAgentsRequest;
import io.surestate.api.v1.ListRefusedAgentsResponse;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.RefusedAgent;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutputsTest {
    private final FakeCluster cluster = new FakeCluster();

    OutputsTest() {
        cluster.clusterMillis = Samples.BIRTH + 65_000;
        cluster.jobs.add(Samples.running());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void shows(String out, String... args) {
        CommandRun run = CommandRun.of(cluster, args);

        assertThat(run.err()).isEmpty();
        assertThat(run.out()).isEqualTo(out);
        assertThat(run.code()).isZero();
    }

    @Test
    void listsJobsAsATableOverAllPages() {
        shows("""
                NAME      PHASE    TYPE         TASKS  ATTEMPT  CHECKPOINT  AGE
                count-up  RUNNING  AI_TRAINING  2      2        8           1m5s
                count-up  FAILED   AI_TRAINING  2      2        8           1m5s
                """, "job", "list", "--all");
    }

    @Test
    void showsThatANodeOfARunningJobIsLost() {
        cluster.nodeOfJobs = NodeState.NODE_STATE_LOST;

        shows("""
                NAME      PHASE              TYPE         TASKS  ATTEMPT  CHECKPOINT  AGE
                count-up  RUNNING,NODE-LOST  AI_TRAINING  2      2        8           1m5s
                """, "job", "list");
        assertThat(CommandRun.of(cluster, "job", "list", "-o", "json").out()).contains("\"nodeState\" : \"LOST\"");
    }

    @Test
    void countsNoTimeInWhichANodeWasSilentAsUse() {
        GetJobResponse.Builder job = Samples.running().toBuilder()
                .setPendingReason("node node-a is LOST")
                .setSilentSinceMillis(Samples.BIRTH + 35_000);
        job.getJobBuilder().getStatusBuilder().setRunStartedMillis(Samples.BIRTH + 5_000);
        cluster.jobs.clear();
        cluster.jobs.add(job.build());

        assertThat(CommandRun.of(cluster, "job", "get", "count-up").out())
                .containsPattern("Waits for: +node node-a is LOST\n")
                .containsPattern("Effective: +50.0 % of the time, 30s of 1m\n");
    }

    @Test
    void aRunThatIsBeingStoppedForARestartIsEffectiveUntilItsCheckpoint() {
        GetJobResponse.Builder job = Samples.running().toBuilder();
        job.getJobBuilder()
                .getStatusBuilder()
                .setPhase(JobPhase.JOB_PHASE_RESTARTING)
                .setRunStartedMillis(Samples.BIRTH + 5_000)
                .getCheckpointBuilder()
                .setCommittedMillis(Samples.BIRTH + 20_000);
        cluster.jobs.clear();
        cluster.jobs.add(job.build());

        assertThat(CommandRun.of(cluster, "job", "get", "count-up").out())
                .containsPattern("Effective: +25.0 % of the time, 15s of 1m\n");
    }

    @Test
    void aServiceHasNoEffectiveTime() {
        GetJobResponse.Builder job = Samples.running().toBuilder();
        job.getJobBuilder().getSpecBuilder().setType(JobType.JOB_TYPE_SERVICE);
        cluster.jobs.clear();
        cluster.jobs.add(job.build());

        assertThat(CommandRun.of(cluster, "job", "get", "count-up").out()).doesNotContain("Effective:");
    }

    @Test
    void listsJobsByName() {
        shows("count-up\n", "job", "list", "-o", "name");
    }

    @Test
    void showsWhatHappenedToAJobAndWhenItIsTriedAgain() {
        GetJobResponse.Builder job = Samples.running().toBuilder();
        job.getJobBuilder()
                .getStatusBuilder()
                .setPhase(JobPhase.JOB_PHASE_PENDING)
                .setReason("task worker/0 failed: exit code 127: command not found: tarin")
                .setIgnoredFailures(2)
                .setMoves(1)
                .setNotBeforeMillis(cluster.clusterMillis + 38_000);
        cluster.jobs.clear();
        cluster.jobs.add(job.build());

        assertThat(CommandRun.of(cluster, "job", "get", "count-up").out())
                .contains("exit code 127: command not found: tarin\n")
                .contains("failed in a prolog 2 times")
                .contains("moved 1 time\n")
                .containsPattern("Next attempt: +in 38s\n");

        job.getJobBuilder()
                .getSpecBuilder()
                .getRetryBuilder()
                .getExitCodesBuilder()
                .addIgnore(75);
        cluster.jobs.clear();
        cluster.jobs.add(job.build());
        assertThat(CommandRun.of(cluster, "job", "get", "count-up").out())
                .contains("failed in a prolog or with an ignored exit code 2 times");
    }

    @Test
    void listsJobsAsOneObject() {
        CommandRun run = CommandRun.of(cluster, "job", "list", "-o", "json");

        assertThat(run.out())
                .startsWith("{\n  \"jobs\" : [\n    {\n      \"name\" : \"count-up\",\n")
                .contains("\"type\" : \"AI_TRAINING\"", "\"cpu\" : \"500m\"", "\"TARGET\" : \"20\"")
                .contains("\"created\" : \"2026-09-21T14:13:20Z\"")
                .endsWith("  ]\n}\n");
    }

    @Test
    void showsAJobToPeople() {
        shows("""
                Name:        count-up
                Tenant:      default
                Uid:         1f-0
                Type:        AI_TRAINING
                Phase:       RUNNING
                Attempt:     2, lost a node 1 time
                Checkpoint:  step 8, 10s ago
                Age:         1m5s
                Ran for:     1m
                Effective:   0.0 % of the time, 0s of 1m

                TASK      ATTEMPT  STATE      NODE    PID  STEP  EXIT  TIME  REASON
                worker/0  2        RUNNING    node-a  100  -     -     15s   -
                worker/1  2        SUCCEEDED  node-a  101  -     0     15s   -
                """, "job", "get", "count-up");
    }

    @Test
    void showsAJobAsAManifestThatCanBeSubmittedAgain() {
        CommandRun shown = CommandRun.of(cluster, "job", "get", "count-up", "-o", "yaml");

        assertThat(shown.out())
                .startsWith("name: count-up\n")
                .contains("tasks:\n", "  - jobUid: \"1f-0\"\n", "    index: 0\n", "    exitCode: 0\n");
        CommandRun again = CommandRun.of(
                java.util.Map.of("SSCTL_SERVER", cluster.address()), shown.out(), "job", "submit", "-f", "-");
        assertThat(again.code()).as(again.err()).isZero();
        assertThat(cluster.submitted.get(0).getJob().getSpec())
                .isEqualTo(Samples.job().getSpec());
    }

    @Test
    void showsNoExitOfAFailedTaskWhereItIsUnknown() {
        cluster.jobs.clear();
        cluster.jobs.add(Samples.tasksFailed());

        assertThat(CommandRun.of(cluster, "job", "get", "count-up").out())
                .containsPattern("worker/0 +2 +FAILED +node-a +100 +- +- +15s")
                .containsPattern("worker/1 +2 +FAILED +node-a +101 +- +3 +15s");
        assertThat(CommandRun.of(cluster, "job", "get", "count-up", "-o", "yaml")
                        .out())
                .containsOnlyOnce("exitCode: ")
                .contains("exitCode: 3\n");
    }

    @Test
    void showsAHistory() {
        shows("""
                TIME (UTC)    REVISION  ATTEMPT  EVENT      TASK  NODE  MESSAGE
                14:13:20.000  31        1        SUBMITTED  -     -     2 tasks
                """, "job", "events", "count-up");
    }

    @Test
    void listsNodes() {
        shows("""
                NAME    STATE  CPU FREE    MEMORY FREE  DEVICES FREE  ALLOCATIONS  TOPOLOGY
                node-a  READY  3500m of 4  0 of 8Gi     1 of 2        1            rack=r7
                """.replace("CPU FREE   MEM", "CPU FREE    MEM"), "node", "list");
    }

    @Test
    void tellsOfAgentsThatAreRefused() {
        RefusedAgent refused = RefusedAgent.newBuilder()
                .setNode("node-a")
                .setHostname("r7-a")
                .setReason("node id: \"x\" (expected: another)")
                .setAgeMillis(2_000)
                .build();
        cluster.replies.put(
                ListRefusedAgentsRequest.class,
                ListRefusedAgentsResponse.newBuilder().addAgents(refused).build());

        assertThat(CommandRun.of(cluster, "node", "list").err())
                .isEqualTo(
                        "Refused as node node-a: an agent on host r7-a, 2s ago: node id: \"x\" (expected: another)\n");
        assertThat(CommandRun.of(cluster, "node", "get", "node-a").out())
                .containsPattern("Refused: +an agent on host r7-a, 2s ago: node id: ");
        assertThat(CommandRun.of(cluster, "node", "get", "node-a", "-o", "yaml").out())
                .contains("refusedAgent:\n", "  hostname: r7-a\n", "  age: 2s\n");
        cluster.replies.put(
                GetNodeRequest.class,
                FakeCluster.refusal(ErrorCode.ERROR_CODE_NOT_FOUND, "node: node-a (expected: ...)"));
        assertThat(CommandRun.of(cluster, "node", "get", "node-a").err())
                .startsWith("ssctl: NOT_FOUND: node: node-a is not registered; refused: an agent on host r7-a, ");
    }

    @Test
    void keepsZerosThatSaySomething() {
        assertThat(CommandRun.of(cluster, "node", "list", "-o", "yaml").out())
                .contains("      memoryFree: \"0\"\n", "      cpuFree: 3500m\n", "        - ordinal: 0\n");
    }

    @Test
    void showsTheTopologyAsATree() {
        shows("""
                rack r7
                └─ node node-a  READY  4 cores  8Gi  2 devices
                   ├─ numa 0  socket 0  cores 0-2,5  8Gi
                   └─ 2 x GPU H100 80Gi (0-1)
                """, "topology", "show");
    }

    @Test
    void showsTheOutputOfEachTask() {
        shows("[worker/0] line of 0\n[worker/1] line of 1\n", "job", "logs", "count-up");
        shows("line of 1\n", "job", "logs", "count-up/worker/1");
    }

    @Test
    void followsOutputUntilTheJobIsOver() {
        cluster.jobs.clear();
        cluster.jobs.add(Samples.running());
        cluster.jobs.add(Samples.ended(JobPhase.JOB_PHASE_SUCCEEDED, ""));

        shows("line of 0\n", "job", "logs", "count-up/worker/0", "-f");
    }

    @ParameterizedTest
    @ValueSource(strings = {"count-up", "count-up/worker/0"})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void endsQuietlyWhenNobodyReadsTheOutput(String tasks) {
        cluster.silentTasks.add(1);
        CommandRun run = intoClosedPipe("job", "logs", tasks, "-f", "--timeout", "200ms");

        assertThat(run.err()).isEmpty();
        assertThat(run.code()).isEqualTo(141);
    }

    @Test
    void showsTheState() {
        assertThat(CommandRun.of(cluster, "status").out())
                .contains("Cluster:      c1\n", "Servers:      1 of 3 reachable\n", "Leader:       s1, term 3\n");
    }

    @Test
    void saysThatNothingIsHeld() {
        CommandRun run = CommandRun.of(cluster, "alloc", "list");

        assertThat(run.out()).isEmpty();
        assertThat(run.err()).isEqualTo("No allocations.\n");
        assertThat(CommandRun.of(cluster, "alloc", "list", "-o", "json").out())
                .isEqualTo("{\n  \"allocations\" : [ ]\n}\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "name"})
    void aListIntoAClosedPipeSucceedsAsReleased(String format) {
        CommandRun run = intoClosedPipe("job", "list", "-o", format);

        assertThat(run.code()).isZero();
        assertThat(run.err()).isEmpty();
    }

    private CommandRun intoClosedPipe(String... arguments) {
        OutputStream closed = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        return CommandRun.into(
                closed, Map.of("SSCTL_SERVER", cluster.address()), Path.of("/nonexistent"), "", arguments);
    }
}
