package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.ListLiveUsageRequest;
import io.surestate.api.v1.ListLiveUsageResponse;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.TaskState;
import io.surestate.command.ExitCode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UsageCommandsTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void end() {
        cluster.close();
    }

    private void oneIdleJob() {
        ListLiveUsageResponse.Builder reply = ListLiveUsageResponse.newBuilder();
        LiveJobUsage.Builder job = reply.addJobsBuilder()
                .setUid(Samples.job().getUid())
                .setName("lazy")
                .setTenant("a")
                .setDevicesMilli(1_500);
        job.getUsageBuilder()
                .setCpuMillicores(250)
                .setMemoryBytes(1 << 30)
                .setDeviceUseMilli(0)
                .setIdleMillis(90_000);
        job.addTasksBuilder().setGroup("g").setNode("n").setDevicesMilli(1_000);
        job.addTasksBuilder()
                .setGroup("g")
                .setIndex(1)
                .getUsageBuilder()
                .setAllocationId("x")
                .getTotalBuilder()
                .setEnergyJoules(7_200)
                .setCpuEnergyJoules(1_800)
                .setCpuMillis(65_000);
        reply.addJobsBuilder().setUid("other").setName("unlisted");
        cluster.replies.put(ListLiveUsageRequest.class, reply.build());
    }

    private String out(String line) {
        CommandRun run = CommandRun.of(cluster, line.split(" ", -1));
        assertThat(run.code()).as(run.err()).isZero();
        return run.out().replaceAll(" +", " ");
    }

    @Test
    void topShowsUnknownUseAsUnknown() {
        oneIdleJob();

        assertThat(out("job top")).contains("a lazy 0.25 1Gi 1.5 0% 1m30s");
        assertThat(out("job top lazy")).contains("g/0 n - - 1 - -");
    }

    @Test
    void idleListsTheJobsThatAlsoPassTheOtherFilters() {
        oneIdleJob();

        assertThat(out("job list --idle")).contains("lazy").doesNotContain("unlisted");
        assertThat(((ListLiveUsageRequest) cluster.requests.get(0)).getIdleMillis())
                .isEqualTo(60_000);
        assertThat(CommandRun.of(cluster, "job", "list", "--idle", "--all").code())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void getShowsTheTotalsOfRunningTasksAndWorksWithoutThem() {
        GetJobResponse.Builder job = Samples.running().toBuilder();
        job.getTasksBuilder(0).setAllocationId("x").setState(TaskState.TASK_STATE_RUNNING);
        cluster.jobs.add(job.build());
        oneIdleJob();
        assertThat(out("job get lazy"))
                .contains("Cpu time: 1m5s", "Energy: 2.50 Wh, 0.50 Wh of it of CPUs", "Idle for: 1m30s");

        cluster.replies.put(ListLiveUsageRequest.class, FakeCluster.refusal(ErrorCode.ERROR_CODE_UNSUPPORTED, "old"));
        assertThat(out("job get lazy")).contains("Phase:").doesNotContain("Cpu time:");
    }

    @Test
    void usageAddsSumsAndKeepsNamesTextInCsv() {
        ListUsageSumsResponse.Builder reply =
                ListUsageSumsResponse.newBuilder().setCompleteFromMillis(4_000_000_000_000L);
        for (String user : List.of("ann", "=cmd(\"a\",1)", "1e5", "=cmd(\"a\",1)")) {
            var sum = reply.addSumsBuilder();
            sum.getKeyBuilder().setTenant("t").setUser(user);
            sum.getAmountsBuilder()
                    .setDeviceMillisHeld(7_200_000)
                    .setDeviceMillisMeasured(3_600_000)
                    .setCpuEnergyJoules(3_600_000)
                    .setDeviceMillisUsed(1_800_000);
        }
        cluster.replies.put(ListUsageSumsRequest.class, reply.build());

        assertThat(out("usage")).contains("t 8.00 4.00 2.00");
        assertThat(out("usage --by user -o csv").lines())
                .containsExactly(
                        "user,deviceHoursHeld,deviceHoursMeasured,deviceHoursUsed,cpuHours,energyKwh,cpuEnergyKwh",
                        "\"'=cmd(\"\"a\"\",1)\",4.000000,2.000000,1.000000,0.000000,0.000000,2.000000",
                        "\"ann\",2.000000,1.000000,0.500000,0.000000,0.000000,1.000000",
                        "\"'1e5\",2.000000,1.000000,0.500000,0.000000,0.000000,1.000000");
        assertThat(CommandRun.of(cluster, "usage").err()).contains("History limits");
    }
}
