package io.surestate.server.subsystem.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Quotas;
import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.TenantStatus;
import io.surestate.api.v1.UsageDimension;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SetHistoryLimits;
import io.surestate.log.v1.Tick;
import io.surestate.scheduler.autoscale.Autoscaler;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.server.api.Visibility;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.losses.LossReport;
import io.surestate.server.subsystem.sums.SumsQuery;
import io.surestate.statemachine.StateView;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the reports of one period before and after a restore or a purge. */
class InterruptedHistoryTest {
    private final UsageCluster leader = new UsageCluster();
    private BatchCluster cluster = leader.cluster;
    private final long start = cluster.inSeconds(0);

    @TempDir
    private Path directory;

    private List<Object> reports(StateView view, long end) {
        long now = cluster.inSeconds(0);
        ListUsageSumsRequest request = ListUsageSumsRequest.newBuilder()
                .setStartMillis(start)
                .setEndMillis(end)
                .addBy(UsageDimension.USAGE_DIMENSION_TENANT)
                .build();
        return List.of(
                new SumsQuery(request, ZoneOffset.UTC, "", Visibility.ALL)
                        .answer(view, now, leader.telemetry)
                        .build(),
                new UsageReport(view, leader.telemetry, now, start, end).page("", "", 100),
                new LossReport(view, now, start, end, uid -> 0).statement("", 10));
    }

    private void restoreAfter(long outageMillis) {
        cluster.server.backUp(directory.resolve("backup"));
        cluster.server.pass(outageMillis);
        LoneServer restored = cluster.server.restored(directory.resolve("backup"));
        restored.log().lead(1);
        restored.settle();
        cluster = new BatchCluster(restored);
        // The first entry of the new cluster records the outage.
        cluster.run(Envelope.newBuilder().setTick(Tick.getDefaultInstance()));
    }

    /** Finishes a job of 30 kB each second. */
    private void fill(int jobs) {
        for (int i = 0; i < jobs; i++) {
            cluster.submit(
                    "filler", spec -> spec.setHeld(true).getGroupsBuilder(0).addCommand("x".repeat(30_000)));
            cluster.cancel("filler");
            cluster.advanceSeconds(1);
        }
    }

    private void purge() {
        cluster.run(Envelope.newBuilder()
                .setSetHistoryLimits(SetHistoryLimits.newBuilder()
                        .setLimits(HistoryLimits.newBuilder().setBytes(LogLimits.HISTORY_BYTES_MIN))));
        fill(70);
        assertThat(cluster.view().history().latest("a", "done")).isEmpty();
    }

    private void runForAMinute() {
        leader.submit("a", "done", 4);
        cluster.advanceSeconds(60);
        cluster.succeed("done");
        cluster.advanceSeconds(20);
    }

    @Test
    void aRestoreChangesNothingBeforeItsBackup() {
        runForAMinute();
        leader.submit("b", "running", 1);
        cluster.submit(
                "held-by-the-restore",
                spec -> spec.setNoRequeue(true)
                        .getGroupsBuilder(0)
                        .setCount(2)
                        .getResourcesBuilder()
                        .addDevicesBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setCount(8));
        cluster.advanceSeconds(50);
        long end = cluster.inSeconds(-1);
        List<Object> before = reports(cluster.view(), end);

        restoreAfter(300_000);
        assertThat(reports(cluster.view(), end)).isEqualTo(before);
        cluster.advanceSeconds(30);
        assertThat(cluster.server.node("n0").getStatus().getState()).isEqualTo(NodeState.NODE_STATE_LOST);
        assertThat(reports(cluster.view(), end)).isEqualTo(before);
        assertThat(cluster.view().state().meta().getHistoryBytes())
                .isEqualTo(cluster.view().history().records().bytesBefore(Long.MAX_VALUE));
    }

    @Test
    void aPurgeChangesNothingForThoseWhoAreReading() {
        runForAMinute();
        StateView reading = cluster.view();
        long end = cluster.inSeconds(-1);
        List<Object> before = reports(reading, end);

        purge();

        assertThat(reports(reading, end)).isEqualTo(before);
    }

    @Test
    void fairShareRemembersPurgedJobsAfterARestore() {
        runForAMinute();
        purge();
        restoreAfter(0);

        DecayedUsage past = snapshot().past();
        Map<String, Double> usage = past.of("a", cluster.inSeconds(0));
        assertThat(DecayedUsage.cpuSeconds(usage)).isBetween(235L, 240L);
        assertThat(usage.get(DecayedUsage.model("H100")) / usage.get(Quotas.CPU))
                .isBetween(1.99, 2.01);
    }

    @Test
    void aNewLeaderHasTheSameSharesAtOnce() {
        Envelope.Builder settings = Envelope.newBuilder();
        settings.getSetQueueSettingsBuilder()
                .getSettingsBuilder()
                .setUserFairShare(true)
                .setHalfLifeMillis(600_000);
        cluster.run(settings);
        leader.submit("b", "running", 1);
        runForAMinute();
        cluster.advanceSeconds(1_900);
        leader.submit("a", "not-summed-yet", 2);
        cluster.submit(
                "c",
                "of-memory",
                spec -> spec.getGroupsBuilder(0).getResourcesBuilder().setMemoryBytes(1L << 30));
        cluster.advanceSeconds(30);
        cluster.succeed("not-summed-yet");
        cluster.succeed("of-memory");
        List.of("a", "c").forEach(tenant -> leader.submit(tenant, "next", 1));
        List<TenantStatus> before = snapshot().tenants();

        cluster.newLeader();

        assertThat(before).hasSize(3).allMatch(tenant -> tenant.getDecayedCpuSeconds() > 0);
        assertThat(snapshot().tenants()).isEqualTo(before);
    }

    private QueueSnapshot snapshot() {
        cluster.server.settle();
        CompletableFuture<QueueSnapshot> queue =
                cluster.server.core().scheduling().snapshot(Autoscaler::snapshot);
        cluster.server.settle();
        return queue.join();
    }

    @Test
    void aHistoryThatIsFullWithinSecondsSaysSo() {
        purge();

        assertThat(ReachReport.of(cluster.view(), cluster.inSeconds(0)).getRecordsKeptMillis())
                .isBetween(30_000L, 40_000L);
    }
}
