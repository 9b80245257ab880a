package io.surestate.cli.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.api.v1.TaskGroup;
import io.surestate.cli.CommandRun;
import io.surestate.cli.FakeCluster;
import io.surestate.cli.Samples;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.format.SlurmText;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Job 31 is submitted at second 0, starts at 5 and fails at 65. In command lines, {@code @5} is second 5. */
class SacctTest {
    private final FakeCluster cluster = new FakeCluster();
    private final GetJobResponse.Builder job = Samples.ended(JobPhase.JOB_PHASE_FAILED, "").toBuilder();
    private final ListJobEventsResponse.Builder events = ListJobEventsResponse.newBuilder();
    private final ListHistoryResponse.Builder history = ListHistoryResponse.newBuilder();
    private boolean purged;

    @AfterEach
    void end() {
        cluster.close();
    }

    private static long at(long second) {
        return Samples.BIRTH + 1_000 * second;
    }

    private CommandRun run(String options) {
        cluster.jobs.add(job.build());
        cluster.replies.put(
                ListJobEventsRequest.class,
                purged ? FakeCluster.refusal(ErrorCode.ERROR_CODE_NOT_FOUND, "job") : events.build());
        cluster.replies.put(ListHistoryRequest.class, history.build());
        String line = Pattern.compile("@([0-9]+)")
                .matcher(options)
                .replaceAll(time ->
                        Instant.ofEpochMilli(at(Long.parseLong(time.group(1)))).toString());
        return CommandRun.of(
                Map.of("SSCTL_SERVER", cluster.address(), "USER", "bob"),
                "",
                ("slurm sacct -nP " + line).split(" ", -1));
    }

    private String sacct(String options) {
        CommandRun run = run(options);
        assertThat(run.code()).as(run.err()).isZero();
        return run.out().strip().replace('\n', ' ');
    }

    @Test
    void printsJsonUnderSlurmsKeys() throws IOException {
        JsonNode record = new ObjectMapper()
                .readTree(sacct("-j 31 --json -S1970-01-01-00:00:01"))
                .at("/jobs/0");
        assertThat(record.at("/job_id").asLong()).isEqualTo(31);
        assertThat(record.at("/state/current")).hasToString("[\"FAILED\"]");
        assertThat(record.at("/time/start").asLong()).isEqualTo(at(5) / 1_000);
        assertThat(record.at("/time/elapsed").asLong()).isEqualTo(60);
        assertThat(record.at("/time/limit/infinite").asBoolean()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"server,client,31", "w-0,w-0,31", "w-0,client,31", "leader-0,worker-0,31+0 31+1"})
    void aHeterogeneousJobHasOneLineUnlessItsComponentsAreReplicas(String first, String second, String ids) {
        JobSpec.Builder spec = job.getJobBuilder().getSpecBuilder().clearGroups();
        spec.addAnnotationsBuilder().setKey(SbatchJob.JOB_NAME).setValue(first);
        for (String name : List.of(first, second)) {
            TaskGroup.Builder group = spec.addGroupsBuilder().setCount(1).addCommand("surestate-batch");
            group.setName("group" + spec.getGroupsCount());
            group.addEnvBuilder().setName("SLURM_HET_SIZE").setValue("2");
            group.addEnvBuilder().setName("SLURM_JOB_NAME").setValue(name);
        }
        assertThat(sacct("-j 31 -o JobID")).isEqualTo(ids);
    }

    @Test
    void aJobThatIsStoppingStillRuns() {
        job.getJobBuilder()
                .getStatusBuilder()
                .setPhase(JobPhase.JOB_PHASE_CANCELLING)
                .clearFinishedMillis();
        assertThat(sacct("-j 31 -o State")).isEqualTo("RUNNING");
    }

    private void event(int second, int attempt, JobEventKind kind, String message) {
        events.addEventsBuilder()
                .setTimeMillis(at(second))
                .setAttempt(attempt)
                .setKind(kind)
                .setMessage(message);
    }

    /** A run on node-b ends at 20 in this way; the next starts at 50. */
    private void firstRunEnds(JobEventKind cause, String message) {
        event(5, 1, JobEventKind.JOB_EVENT_KIND_STARTED, "");
        event(19, 1, cause, message);
        event(20, 2, JobEventKind.JOB_EVENT_KIND_RESTARTING, "");
        event(50, 2, JobEventKind.JOB_EVENT_KIND_STARTED, "");
        history.addChangesBuilder()
                .setId("a")
                .setNode("node-b")
                .getTaskBuilder()
                .setAttempt(1);
        history.addChangesBuilder()
                .setId("b")
                .setNode("node-a")
                .getTaskBuilder()
                .setAttempt(2);
    }

    @Test
    void maxRssIsOfTheLargestTaskAndTotalCpuOfAll() {
        job.clearTasks();
        job.addTasksBuilder()
                .getUsageBuilder()
                .setMeasuredMillis(1)
                .setMemoryPeakBytes(2 << 20)
                .setCpuMillis(60_000);
        job.addTasksBuilder()
                .getUsageBuilder()
                .setMeasuredMillis(1)
                .setMemoryPeakBytes(1 << 20)
                .setCpuMillis(5_000);

        assertThat(sacct("-j 31 -o MaxRSS,TotalCPU")).isEqualTo("2048K|00:01:05");
    }

    @Test
    void consumedEnergyIsOfDevicesAndCpus() {
        job.clearTasks();
        job.addTasksBuilder().getUsageBuilder().setEnergyJoules(1_000).setCpuEnergyJoules(200);
        job.addTasksBuilder().getUsageBuilder().setCpuEnergyJoules(50);

        assertThat(sacct("-j 31 -o ConsumedEnergy,ConsumedEnergyRaw")).isEqualTo("1.25K|1250");
    }

    @Test
    void repeatedJobsAddUp() {
        cluster.jobs.add(
                job.clone().setJob(job.getJob().toBuilder().setUid("20-0")).build());

        assertThat(sacct("-o JobID -j 32 --jobs=31")).isEqualTo("31 32");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
    -o JobID --format=State                   ; 31|FAILED
    -o NNodes -b                              ; 1|31|FAILED|0:0
    -o JobID -s F -s CD                       ; 31
    -o JobID -A default -A other              ; 31
    -o JobID -u anonymous -u carol            ; 31
    -o JobID --name count-up --name other     ; 31
    -o JobID -r all -r gpu                    ; 31
    -o JobID -u carol -a                      ; 31
    -o JobID -a -u carol                      ; ''
    -o JobID -u -1                            ; 31
    -o JobID -p                               ; 31|
    """)
    void listsAddUpAndOfAlternativesTheLastCounts(String options, String expected) {
        assertThat(sacct("-j 31 " + options)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "-s PD -S @1 -E @2,true",
        "-s PD -S @10 -E @70,false",
        "-s R -S @10,true",
        "-s R -S @1 -E @2,false",
        "-s R -S @66 -E @70,false",
        "-s R,true",
        "-s F -S @10 -E @20,false",
        "-s F -S @10 -E @65,true",
        "-s F -S @10,false",
        "-s CD -S @0 -E @70,false",
        "-S @10 -E @20,true",
        "-S @66 -E @70,false"
    })
    void statesCountWithinTheTimeWindow(String options, boolean listed) {
        assertThat(sacct("-j 31 -o JobID " + options)).isEqualTo(listed ? "31" : "");
    }

    @Test
    void statesWithoutJobsOrTimesMeanNow() {
        assertThat(sacct("-a -o State -s R,F")).isEqualTo("RUNNING");
        assertThat(run("-a -s F").err()).contains("-S", "-E");
        assertThat(run("-S @9 -E @8").err()).contains("--starttime");
    }

    @ParameterizedTest
    @CsvSource({
        "-s F -E now,true",
        "-s F -E now+1hour,true",
        "-s F -S @10,true",
        "-s F -S @10 -E @70,false",
        "-s F -S @10 -E @10,false",
        "-s F -j 31 -E @70,false",
        "-s R -E now,false"
    })
    void warnsIfTheDefaultWindowMissesEndedJobs(String options, boolean warns) {
        CommandRun run = run(options);

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.err().contains("give both -S and -E")).isEqualTo(warns);
    }

    @Test
    void aJobThatRanTwiceIsShownWithItsLastRun() {
        firstRunEnds(JobEventKind.JOB_EVENT_KIND_NODE_LOST, "");

        assertThat(sacct("-j 31 -o State,Submit,Start,Elapsed,CPUTimeRaw,Restarts"))
                .isEqualTo("FAILED|" + SlurmText.time(at(20), ZoneId.systemDefault(), "") + "|"
                        + SlurmText.time(at(50), ZoneId.systemDefault(), "") + "|00:00:15|15|1");
        assertThat(sacct("-j 31 -o State -s NF")).isEqualTo("NODE_FAIL");
        assertThat(sacct("-j 31 -o State -s R -S @30")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "JOB_EVENT_KIND_NODE_LOST,'',NODE_FAIL|0:0",
        "JOB_EVENT_KIND_PREEMPTED,'',PREEMPTED|0:0",
        "JOB_EVENT_KIND_TASK_FAILED,exit code 3,REQUEUED|3:0",
        "JOB_EVENT_KIND_TASK_FAILED,killed by signal 9 (SIGKILL),REQUEUED|0:9"
    })
    void duplicatesShowsEveryRun(JobEventKind cause, String message, String first) {
        firstRunEnds(cause, message);

        assertThat(sacct("-D -j 31 -o State,ExitCode,ElapsedRaw,NodeList,Restarts"))
                .isEqualTo(first + "|15|node-b|0 FAILED|0:0|15|node-a|1");
    }

    @Test
    void anExclusiveJobIsAccountedWithWhatItHeld() {
        job.getJobBuilder().getSpecBuilder().getGroupsBuilder(0).setExclusive(true);
        for (int change = 0; change < 2; change++) {
            var held = history.addChangesBuilder().setId("a").setNode("node-a");
            held.getTaskBuilder().setAttempt(2);
            held.getClaimBuilder().setMemoryBytes(2L << 30).addDevicesBuilder().setMilli(1_000);
            for (int core = 0; core < 4; core++) {
                held.getClaimBuilder().addCoresBuilder().setCoreId(core).setMilli(1_000);
            }
        }

        assertThat(sacct("-j 31 -o AllocTRES,ReqTRES,AllocCPUS"))
                .isEqualTo("billing=4,cpu=4,gres/gpu=1,mem=2G,node=1|billing=1,cpu=1,mem=256M,node=1|4");
        assertThat(sacct("-j 31 --noconvert -o AllocTRES")).contains("mem=2048M");
    }

    /** The job runs for a minute, in which the wall clock is stepped. */
    @ParameterizedTest
    @CsvSource({"3600", "-30", "-3600"})
    void aStepOfTheWallClockChangesNoHours(long step) {
        job.getJobBuilder().getStatusBuilder().setFinishedMillis(at(65 + step)).setClockStepMillis(1_000 * step);
        job.getTasksBuilder(0).getUsageBuilder().setCpuMillis(30_000);

        assertThat(sacct("-j 31 -o Elapsed,ElapsedRaw,CPUTime,CPUTimeRAW")).isEqualTo("00:01:00|60|00:01:00|60");
        assertThat(seff()).contains("CPU Efficiency: 50.00%", "Job Wall-clock time: 00:01:00");
    }

    private String seff() {
        return CommandRun.of(Map.of("SSCTL_SERVER", cluster.address()), "", "slurm", "seff", "31")
                .out();
    }

    @Test
    void theTruncatedPartsOfARunWithAStepAddUp() {
        job.getJobBuilder().getStatusBuilder().setFinishedMillis(at(3_665)).setClockStepMillis(3_600_000);

        assertThat(sacct("-j 31 -o ElapsedRaw -T -S @0 -E @100")).isEqualTo("0");
        assertThat(sacct("-j 31 -o ElapsedRaw -T -S @100 -E @3625")).isEqualTo("20");
        assertThat(sacct("-j 31 -o ElapsedRaw -T -S @3625 -E @4000")).isEqualTo("40");
    }

    @Test
    void anEarlierRunHasItsOwnStep() {
        firstRunEnds(JobEventKind.JOB_EVENT_KIND_NODE_LOST, "");
        events.getEventsBuilder(2).setClockStepMillis(10_000);

        assertThat(sacct("-j 31 -D -o ElapsedRaw")).isEqualTo("5 15");
    }

    /** The caller's clock stands in 1970. */
    @Test
    void aRunningJobCountsClusterTimeIfTheWallClockDisagrees() {
        job.getJobBuilder()
                .getStatusBuilder()
                .setPhase(JobPhase.JOB_PHASE_RUNNING)
                .clearFinishedMillis()
                .setRunStartedMillis(at(5))
                .setRunStartedClusterMillis(7_000);
        job.getTasksBuilder(1).getUsageBuilder().setCpuMillis(1);
        cluster.clusterMillis = 97_000;

        assertThat(sacct("-j 31 -o ElapsedRaw")).isEqualTo("90");
        assertThat(seff()).contains("Job Wall-clock time: 00:01:30");
    }

    @Test
    void elementsThatWereCancelledWhileQueuedEndThen() {
        job.getJobBuilder().getSpecBuilder().getArrayBuilder().setIndices("2-4");
        ArrayStatus.Builder array =
                job.getJobBuilder().getStatusBuilder().getArrayBuilder().setCancelled(3);
        array.addCancellationsBuilder().setIndices("2").setTimeMillis(at(10));
        array.addCancellationsBuilder().setIndices("3-4").setTimeMillis(at(20));

        assertThat(sacct("-j 31 --array -s CA -S @9 -E @11 -o JobID")).isEqualTo("31_2");
        assertThat(sacct("-j 31 -s CA -S @19 -E @21 -o JobID")).isEqualTo("31_[2-4]");
    }

    private void purge() {
        purged = true;
        GetStatusResponse.Builder status = GetStatusResponse.newBuilder();
        status.getMetaBuilder()
                .getHistoryMarksBuilder()
                .setPurgedId(job.getJob().getUid())
                .setPurgedMillis(at(65));
        cluster.alsoInStatus = status.build();
    }

    @Test
    void printsAJobThatIsPurgedBeforeItsEventsAreRead() {
        job.getJobBuilder().getStatusBuilder().setAttempt(2);
        purge();

        CommandRun run = run("-j 31 -o JobID,State");

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).isEqualTo("31|FAILED\n");
        assertThat(run.err()).contains("job 31 was purged meanwhile");
    }

    @Test
    void warnsOfAnArrayThatHasOutlastedItsElements() {
        job.getJobBuilder().getSpecBuilder().getArrayBuilder().setIndices("0-1");
        job.getJobBuilder().getStatusBuilder().getArrayBuilder().setFailed(2);
        purge();

        assertThat(run("-j 31").err()).contains("job 31 was purged in part");
    }
}
