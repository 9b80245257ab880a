package io.surestate.server.subsystem.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.JobUsage;
import io.surestate.api.v1.ListUsageResponse;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TaskUsage;
import io.surestate.log.v1.DeleteHistory;
import io.surestate.log.v1.Envelope;
import io.surestate.server.fixture.BatchCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UsageReportTest {
    private final UsageCluster leader = new UsageCluster();
    private final BatchCluster cluster = leader.cluster;

    private ListUsageResponse page(String tenant, long seconds, String token) {
        return new UsageReport(cluster.view(), leader.telemetry, cluster.inSeconds(0), cluster.inSeconds(-seconds), 0)
                .page(tenant, token, 1);
    }

    private List<JobUsage> last(long seconds, String tenant) {
        List<JobUsage> jobs = new ArrayList<>();
        String token = "";
        do {
            ListUsageResponse page = page(tenant, seconds, token);
            jobs.addAll(page.getJobsList());
            token = page.getPage().getNextPageToken();
        } while (!token.isEmpty());
        return jobs;
    }

    private static TaskUsage.Builder used(long seconds, int milli) {
        return TaskUsage.newBuilder().setDeviceMeasuredMillis(1_000 * seconds).setDeviceUseMilli(milli);
    }

    @Test
    void countsEarlierAttemptsAndTheRunningOneAsFarAsTheyAreInTheWindow() {
        leader.submit("a", "j", 1);
        cluster.advanceSeconds(20);
        cluster.report(
                cluster.tasks("j"),
                report -> report.setState(TaskState.TASK_STATE_FAILED)
                        .setExitCode(1)
                        .setUsage(used(20, 500)));
        int waited = 0;
        for (; cluster.running().isEmpty() && waited < 100; waited++) {
            cluster.advanceSeconds(1);
        }
        cluster.advanceSeconds(10);
        leader.report("j", 0, LiveUsage.newBuilder().setTotal(used(5, 1_000)));

        assertThat(last(1_000, ""))
                .extracting(
                        JobUsage::getDeviceSecondsHeld,
                        JobUsage::getDeviceSecondsMeasured,
                        JobUsage::getDeviceSecondsUsed)
                .containsExactly(tuple(60.0, 50.0, 30.0));
        assertThat(last(15 + waited, ""))
                .extracting(
                        JobUsage::getDeviceSecondsHeld,
                        JobUsage::getDeviceSecondsMeasured,
                        JobUsage::getDeviceSecondsUsed)
                .containsExactly(tuple(30.0, 20.0, 15.0));
    }

    @Test
    void listsEachJobOfTheTenantOnce() {
        List.of("j0", "j1", "j2", "j3").forEach(name -> leader.submit("a", name, 1));
        leader.submit("b", "other", 1);
        cluster.advanceSeconds(2);
        cluster.succeed("j1");
        cluster.succeed("j3");
        cluster.advanceSeconds(2);

        assertThat(last(10, "a")).extracting(JobUsage::getName).containsExactly("j3", "j2", "j1", "j0");
        assertThat(last(1, "")).extracting(JobUsage::getName).containsExactly("other", "j2", "j0");
    }

    @Test
    void saysWhenHistoryWasDeleted() {
        assertThat(page("", 10, "").getIncomplete()).isFalse();

        cluster.run(Envelope.newBuilder().setDeleteHistory(DeleteHistory.getDefaultInstance()));

        assertThat(page("", 10, "").getIncomplete()).isTrue();
    }

    @Test
    void listsAJobThatAFastClockHasDatedAfterTheWindowInWhichItRan() {
        cluster.server.jumpWall(600_000);
        leader.submit("a", "early", 9);
        cluster.server.jumpWall(-600_000);
        cluster.gpuNode("n2", 8, "H100").advanceSeconds(10);
        assertThat(last(5, "")).extracting(JobUsage::getDeviceSecondsHeld).containsExactly(90.0);

        cluster.succeed("early");
        assertThat(last(5, "")).extracting(JobUsage::getDeviceSecondsHeld).containsExactly(90.0);
    }
}
