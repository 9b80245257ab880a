package io.surestate.cli.slurm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.TaskGroup;
import io.surestate.cli.CommandRun;
import io.surestate.cli.FakeCluster;
import io.surestate.cli.Samples;
import io.surestate.slurm.job.AccountingFields;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the fields and options of sinfo, squeue and sacct. Job 31 is submitted at second 0, written {@code @0}, and starts at 5. */
class ListingsTest {
    private final FakeCluster cluster = new FakeCluster();
    private final GetJobResponse.Builder job = Samples.running().toBuilder();
    private String user = "bob";

    @BeforeEach
    void describeCluster() {
        job.getJobBuilder().getStatusBuilder().setAttempt(1);
        TaskGroup.Builder group = job.getJobBuilder().getSpecBuilder().getGroupsBuilder(0);
        group.addAllNodeSelector(List.of("ib|roce", "name=n1|name=n2")).clearCommand();
        group.addAllCommand(List.of("surestate-batch", "requeue=0", "--", "input=argument"));
        Map.of("SLURM_CPUS_PER_TASK", "3", "SLURM_GPUS", "a100:2", "SSCTL_SUBMITTER_IDS", "1001:77")
                .forEach((name, value) -> group.addEnvBuilder().setName(name).setValue(value));
        ListNodesResponse.Builder nodes = ListNodesResponse.newBuilder();
        for (String name : List.of("node-a", "node-b")) {
            boolean up = name.equals("node-a");
            Node.Builder node = nodes.addNodesBuilder().setName(name);
            node.getSpecBuilder()
                    .setSockets(2)
                    .setAddress(up ? "192.0.2.1" : "")
                    .setPool(up ? "" : "a-long-pool-name");
            node.getStatusBuilder().setState(up ? NodeState.NODE_STATE_READY : NodeState.NODE_STATE_UNSPECIFIED);
            nodes.addUsages(NodeUsage.newBuilder().setCpuMillicoresTotal(up ? 8_000 : 3_000));
        }
        cluster.replies.put(ListNodesRequest.class, nodes.build());
    }

    @AfterEach
    void end() {
        cluster.close();
    }

    private CommandRun run(String line) {
        cluster.jobs.clear();
        cluster.jobs.add(job.build());
        cluster.replies.put(
                ListJobsRequest.class,
                ListJobsResponse.newBuilder().addJobs(job.getJob()).build());
        String words = Pattern.compile("@([0-9]+)")
                .matcher(line)
                .replaceAll(time -> Instant.ofEpochMilli(Samples.BIRTH + 1_000 * Long.parseLong(time.group(1)))
                        .toString());
        return CommandRun.of(
                Map.of("SSCTL_SERVER", cluster.address(), "USER", user), "", ("slurm " + words).split(" ", -1));
    }

    private String printed(String line) {
        CommandRun run = run(line);
        assertThat(run.code()).as(run.err()).isZero();
        return run.out().strip().replaceAll("\\s+", " ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
    sinfo -hN -o %n/%z/%s                                     ; node-a/2:4:1/1-infinite node-b/1:3:1/1-infinite
    sinfo -h -d -o %n                                         ; node-b
    sinfo -h -p unknown                                       ; ''
    sinfo -h -r -o %n                                         ; node-a
    sinfo -h -d                                               ; a-long-pool-name up infinite 1 down node-b
    squeue -h -O UserID,ReqNodes,cpus-per-task,tres-per-job:30 ; 1001 n[1-2] 3 gres/gpu:a100:2
    squeue -h -O Requeue,StdIn,PendingTime,HetJobID           ; 0 /dev/null 5 N/A
    squeue -h -o %i -w 192.0.2.1                              ; 31
    squeue -h -o %i -L matlab                                 ; ''
    sacct -nP -j31 -o job,nodel,Planned,ResvCPURAW,MaxPages   ; 31|node-a|00:00:05|5| 31.batch|node-a|||
    sacct -nXP -j31 -o JobID -i 1-2 -I 1 -g 5,77 -C roce -k -1 ; 31
    sacct -nP -j31 -o JobID -i 2-3                            ; ''
    sacct -nP -j31 -o JobID -I 2                              ; ''
    sacct -nP -j31 -o JobID -g 5                              ; ''
    sacct -nP -j31 -o JobID -C ib,ssd                         ; ''
    sacct -nP -j31 -o JobID -k 1 -K 60                        ; ''
    """)
    void printsFieldsAndFilters(String line, String expected) {
        assertThat(printed(line)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sinfo -r -o %all", "squeue -O all", "sacct -PX -j 31 -o ALL"})
    void printsAllFields(String line) {
        List<Integer> counts = run(line)
                .out()
                .lines()
                .map(text -> text.split("\\|", -1).length)
                .toList();

        assertThat(counts).hasSize(2).allMatch(count -> count > 40);
    }

    @Test
    void sacctListsItsFields() {
        assertThat(printed("sacct -e").split(" ", -1)).containsExactlyElementsOf(AccountingFields.all());
    }

    @Test
    void anUnknownNodeIsAnErrorBesideKnownOnes() {
        CommandRun run = run("scontrol -o show node node-a,node-c");

        assertThat(run.out()).startsWith("NodeName=node-a ").hasLineCount(1);
        assertThat(run.err()).contains("Node node-c not found");
        assertThat(run.code()).isOne();
    }

    @Test
    void aNodeHasItsKeysInSlurmsOrder() {
        assertThat(printed("scontrol -o show node node-a"))
                .matches(
                        "NodeName=node-a CoresPerSocket=4 .*CPUTot=8 .*Sockets=2 State=IDLE ThreadsPerCore=1 .*Weight=1 .*");
    }

    @Test
    void sacctHasSlurmsFormsOfAJobThatNeverStarted() {
        job.clearTasks()
                .getJobBuilder()
                .setPrincipal("bob")
                .getStatusBuilder()
                .setPhase(JobPhase.JOB_PHASE_CANCELLED)
                .setCancelledBy("bob")
                .clearStartedMillis()
                .setFinishedMillis(Samples.BIRTH + 9_000);
        String line = "sacct -nPX -j 31 -o State,Start,NodeList,AllocCPUS,AllocTRES,ReqTRES,TotalCPU";
        assertThat(printed(line))
                .isEqualTo("CANCELLED by 1001|None|None assigned|0||billing=1,cpu=1,mem=256M,node=1|00:00:00");
        assertThat(printed("sacct -PX -j 31 -o ALL")).contains("AssocID");
        assertThat(printed("sacct -j 31 --json")).doesNotContain("CANCELLED by");
        job.getJobBuilder().getStatusBuilder().setCancelledBy("boss");
        assertThat(printed("sacct -nPX -j 31 -o State")).isEqualTo("CANCELLED");
    }

    @Test
    void theLongFormatsAreSlurms() {
        assertThat(printed("sinfo -l")).contains(" 19", "TIMELIMIT JOB_SIZE ROOT OVERSUBS GROUPS NODES");
        assertThat(printed("sacct -lP -j 31")).startsWith("JobID|JobIDRaw|");
    }

    @Test
    void anUnknownNodeIsAnError() {
        assertThat(List.of(run("squeue -w nowhere"), run("scancel -w nowhere")))
                .allMatch(run -> run.code() == 1 && run.err().contains("Invalid node name nowhere"));
    }

    @Test
    void theJsonOfSacctNamesTheReleaseWhoseStateItHas() throws IOException {
        JsonNode json = new ObjectMapper().readTree(printed("sacct -j 31 --json"));

        assertThat(json.at("/meta/slurm/version/major") + " " + json.at("/jobs/0/state/current"))
                .isEqualTo("\"24\" [\"RUNNING\"]");
    }

    @Test
    void rootSeesTheJobsOfAllUsers() {
        assertThat(printed("sacct -nP -o JobID")).isEmpty();
        user = "root";
        assertThat(printed("sacct -XnP -o JobID")).isEqualTo("31");
        assertThat(printed("sacct -nP -o JobID -u root")).isEmpty();
    }

    @Test
    void aJobThatStatesNoUserIdShowsTheName() {
        job.getJobBuilder().getSpecBuilder().getGroupsBuilder(0).clearEnv();

        assertThat(printed("squeue -h -O UserID")).isNotEmpty().isEqualTo(printed("squeue -h -O UserName"));
    }

    @Test
    void aJobIsPendingFromWhenItIsEligible() {
        job.getJobBuilder().getStatusBuilder().setEvents(4);
        ListJobEventsResponse.Builder events = ListJobEventsResponse.newBuilder();
        events.addEventsBuilder().setKind(JobEventKind.JOB_EVENT_KIND_RELEASED).setTimeMillis(Samples.BIRTH + 3_000);
        cluster.replies.put(ListJobEventsRequest.class, events.build());

        assertThat(printed("sacct -nPX -a -s PD -S @1 -E @4 -o Planned")).isEqualTo("00:00:02");
        assertThat(printed("sacct -nP -a -s PD -S @1 -E @2 -o JobID")).isEmpty();
        assertThat(printed("sacct -nPX -a -s PD -S @1 -E @4 -o JobID")).isEqualTo("31");

        job.getJobBuilder().getStatusBuilder().clearStartedMillis().setPhase(JobPhase.JOB_PHASE_PENDING);
        job.getJobBuilder().getSpecBuilder().setHeld(true);
        assertThat(printed("sacct -nP -a -o JobID")).isEmpty();
        assertThat(printed("sacct -nP -j 31 -o Eligible")).isEqualTo("Unknown");
    }

    @Test
    void theQueueShowsTheTimesOfRestartedJobsWithoutReadingTheirEvents() {
        job.getJobBuilder().getStatusBuilder().setAttempt(2).setRunStartedMillis(Samples.BIRTH + 60_000);
        ListJobEventsResponse.Builder events = ListJobEventsResponse.newBuilder();
        events.addEventsBuilder().setKind(JobEventKind.JOB_EVENT_KIND_STARTED).setTimeMillis(Samples.BIRTH + 5_000);
        events.addEventsBuilder()
                .setKind(JobEventKind.JOB_EVENT_KIND_RESTARTING)
                .setAttempt(2)
                .setTimeMillis(Samples.BIRTH + 30_000);
        events.addEventsBuilder().setKind(JobEventKind.JOB_EVENT_KIND_STARTED).setTimeMillis(Samples.BIRTH + 60_000);
        cluster.replies.put(ListJobEventsRequest.class, events.build());

        String start = printed("squeue -h -o %S");
        assertThat(printed("squeue")).isNotEmpty();
        assertThat(cluster.requests).isNotEmpty().noneMatch(ListJobEventsRequest.class::isInstance);
        assertThat(printed("squeue -h -O RestartCnt,StartTime")).isEqualTo("1 " + start);

        cluster.requests.clear();
        job.getJobBuilder().getStatusBuilder().clearRunStartedMillis().setPhase(JobPhase.JOB_PHASE_PENDING);
        assertThat(printed("squeue -h -o %M/%S/%e")).isEqualTo("0:00/N/A/N/A");
        assertThat(cluster.requests).isNotEmpty().noneMatch(ListJobEventsRequest.class::isInstance);
    }

    @Test
    void aJobThatWasCancelledWhileHeldIsFoundByItsState() {
        job.getJobBuilder().getSpecBuilder().setHeld(true);
        job.getJobBuilder()
                .getStatusBuilder()
                .clearStartedMillis()
                .setPhase(JobPhase.JOB_PHASE_CANCELLED)
                .setFinishedMillis(Samples.BIRTH + 9_000);

        assertThat(printed("sacct -nPX -a -s CA -S @1 -E @10 -o JobID")).isEqualTo("31");
        assertThat(printed("sacct -nPX -a -s CA -S @1 -E @8 -o JobID")).isEmpty();
    }

    @Test
    void aJobThatFailedAtOnceRanFromItsAllocationForWholeSeconds() {
        job.getJobBuilder()
                .getStatusBuilder()
                .clearStartedMillis()
                .setPhase(JobPhase.JOB_PHASE_FAILED)
                .setAllocatedMillis(Samples.BIRTH + 1_900)
                .setFinishedMillis(Samples.BIRTH + 3_100)
                .getTerminationBuilder()
                .setCode(EndCode.END_CODE_NONZERO_EXIT)
                .setExitCode(1);

        assertThat(printed("sacct -nPX -j 31 -o State,ElapsedRaw")).isEqualTo("FAILED|2");
    }

    @Test
    void truncateCountsOnlyTheWindow() {
        job.getJobBuilder()
                .getStatusBuilder()
                .setPhase(JobPhase.JOB_PHASE_SUCCEEDED)
                .setFinishedMillis(Samples.BIRTH + 65_000);

        assertThat(printed("sacct -nPX -j 31 -o ElapsedRaw -S @10 -E @30 -T")).isEqualTo("20");
        assertThat(printed("sacct -nPX -j 31 -o ElapsedRaw -S @1 -E @90 -T")).isEqualTo("60");
        assertThat(printed("sacct -nPX -j 31 -o ElapsedRaw -S @1 -E @2 -T")).isEqualTo("0");
    }

    @Test
    void aDeadlineLimitsAJobWithoutATimeLimit() {
        job.getJobBuilder().getSpecBuilder().setDeadlineMillis(Samples.BIRTH + 600_000);

        assertThat(printed("sacct -nPX -j 31 -o Timelimit,TimelimitRaw")).isEqualTo("00:09:55|10");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sinfo", "squeue"})
    void iteratesUntilNobodyReads(String command) {
        ByteArrayOutputStream seen = new ByteArrayOutputStream();
        OutputStream reader = new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                if (seen.toString(UTF_8).contains(":14 19")) {
                    throw new IOException("closed");
                }
                seen.write(next);
            }
        };
        cluster.jobs.add(job.build());

        CommandRun run = CommandRun.into(
                reader,
                Map.of("SSCTL_SERVER", cluster.address()),
                Path.of("/nonexistent"),
                "",
                "slurm",
                command,
                "-vi7");

        assertThat(seen.toString(UTF_8).lines().filter(line -> line.contains("PARTITION")))
                .hasSize(2);
        assertThat(run.err()).containsPattern("iterate += 7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sacctmgr show qos format=Colour", "sacctmgr show user format=Colour", "sinfo -O Colour"})
    void aFormatIsCheckedWithoutAServer(String line) {
        cluster.refusals.add(FakeCluster.refusal(ErrorCode.ERROR_CODE_NOT_FOUND, "a request was sent"));

        assertThat(run(line).err()).contains("format field", "Colour");
        assertThat(cluster.refusals).hasSize(1);
    }
}
