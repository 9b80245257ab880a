package io.surestate.server.subsystem.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.FailedNode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.NotifyOn;
import io.surestate.api.v1.ProcessState;
import io.surestate.api.v1.QuietTask;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.StallJob;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.server.subsystem.node.telemetry.QuietTasks;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader whose agents report the quiet time that a test sets, and answer each order with their next heartbeat. */
class StallControllerTest {
    private final BatchCluster cluster =
            new BatchCluster().gpuNode("n0", 1, "H100").gpuNode("n1", 1, "H100").gpuNode("n2", 1, "H100");
    private final StallMetrics metrics = new StallMetrics();
    private long nanos;
    private QuietTasks quiet = new QuietTasks(() -> nanos);
    private StallController controller =
            new StallController(cluster.server.core().controllerContext(), quiet, metrics);

    /** By the index of a task; an absent one makes progress. */
    private final Map<Integer, QuietTask.Builder> reports = new HashMap<>();

    private final Set<Integer> silent = new HashSet<>();
    private ProcessState stateOfSecond = ProcessState.PROCESS_STATE_STOPPED;

    private Job submit(Consumer<JobSpec.Builder> more) {
        return cluster.submit("j", spec -> {
            spec.getRetryBuilder().setMaxAttempts(2).setBackoffMillis(1).setBackoffMaxMillis(1);
            spec.getStallBuilder().setTimeoutMillis(10_000).setStartupTimeoutMillis(60_000);
            spec.getGroupsBuilder(0)
                    .setCount(2)
                    .getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(1);
            more.accept(spec);
        });
    }

    private void hang(boolean startedUp, int... indexes) {
        for (int index : indexes) {
            reports.put(index, QuietTask.newBuilder().setStartedUp(startedUp));
        }
    }

    /** Stops early when the attempt ends. */
    private void pass(int seconds) {
        JobStatus before = cluster.job("j").getStatus();
        for (int second = 0; second < seconds && stalls() == before.getStall().getCount(); second++) {
            nanos += 1_000_000_000L;
            cluster.tasks("j").stream()
                    .filter(task -> !silent.contains(task.getIndex()))
                    .forEach(this::heartbeat);
            controller.poll();
            cluster.advanceSeconds(1);
            reports.values().forEach(report -> report.setQuietMillis(report.getQuietMillis() + 1_000));
        }
    }

    private void heartbeat(Task task) {
        Optional<QuietTask.Builder> report = Optional.ofNullable(reports.get(task.getIndex()));
        report.ifPresent(own -> quiet.orders(task.getNode())
                .forEach(order -> own.setDiagnosisId(order.getId())
                        .clearRanks()
                        .addRanksBuilder()
                        .setRank(-1)
                        .setState(task.getIndex() == 1 ? stateOfSecond : ProcessState.PROCESS_STATE_SLEEPING)));
        quiet.recordReport(
                task.getNode(),
                report.map(own -> own.setAllocationId(task.getAllocationId()).build()).stream()
                        .toList(),
                1_000);
    }

    private int stalls() {
        return cluster.job("j").getStatus().getStall().getCount();
    }

    @Test
    void namesTheOddRankAvoidsItsNodeAndUsesUpAttempts() {
        submit(spec -> spec.addNotifyBuilder().setUrl("http://hook").addEvents(NotifyOn.NOTIFY_ON_STALL));
        String node = cluster.tasks("j").get(1).getNode();
        hang(true, 0, 1);

        pass(10);
        assertThat(stalls()).isZero();
        pass(3);

        JobStatus status = cluster.job("j").getStatus();
        assertThat(status.getStall().getDiagnosis())
                .isEqualTo("no progress for 11s; rank 1 on node " + node
                        + " is stopped by a signal; 1 other rank: sleeping");
        assertThat(status.getFailedNodesList()).extracting(FailedNode::getNode).containsExactly(node);
        Samples samples = new Samples();
        metrics.sample(0, samples);
        assertThat(samples.series(Metric.JOB_STALLED)).containsOnlyKeys(List.of("default", "j", "1", node));

        hang(true, 0, 1);
        pass(30);
        assertThat(cluster.phase("j")).isEqualTo("FAILED");
        assertThat(cluster.job("j").getStatus().getTermination().getCode()).isEqualTo(EndCode.END_CODE_STALLED);
        assertThat(ResourceKinds.DELIVERY.in(cluster.view().state()).values())
                .extracting(WebhookDelivery::getEvent)
                .containsExactly("STALLED", "STALLED");
        cluster.assertConsistent();
    }

    @Test
    void avoidsNoNodeIfAllRanksAreAlike() {
        submit(spec -> {});
        stateOfSecond = ProcessState.PROCESS_STATE_SLEEPING;
        hang(true, 0, 1);

        pass(15);

        assertThat(cluster.job("j").getStatus().getStall().getDiagnosis()).endsWith("all 2 ranks are alike: sleeping");
        assertThat(cluster.job("j").getStatus().getFailedNodesList()).isEmpty();
    }

    @Test
    void namesATaskThatHasSucceededAndAvoidsNoNodeForIt() {
        submit(spec -> {});
        Task left = cluster.tasks("j").get(1);
        cluster.report(List.of(left), report -> report.setState(TaskState.TASK_STATE_SUCCEEDED));
        hang(true, 0);

        pass(15);

        assertThat(cluster.job("j").getStatus().getStall().getDiagnosis())
                .endsWith("rank 1 on node " + left.getNode() + " has exited; 1 other rank: sleeping");
        assertThat(cluster.job("j").getStatus().getFailedNodesList()).isEmpty();
    }

    @Test
    void oneRankThatMakesProgressIsEnoughAndWatchingWritesNothing() {
        submit(spec -> {});
        hang(true, 1);
        long revision = cluster.job("j").getRevision();

        pass(100);

        assertThat(cluster.job("j").getRevision()).isEqualTo(revision);
    }

    @Test
    void aJobThatStartsUpHasTheLongerTimeout() {
        submit(spec -> {});
        hang(false, 0, 1);

        pass(60);
        assertThat(stalls()).isZero();
        pass(5);
        assertThat(stalls()).isOne();
    }

    @Test
    void aSilentNodeAndANewLeaderRestartTheClock() {
        submit(spec -> {});
        hang(true, 0, 1);
        pass(5);
        silent.add(1);
        pass(30);
        silent.clear();
        pass(9);
        quiet = new QuietTasks(() -> nanos);
        controller = new StallController(cluster.server.core().controllerContext(), quiet, metrics);
        pass(10);
        assertThat(stalls()).isZero();

        pass(3);
        assertThat(stalls()).isOne();
    }

    @Test
    void progressDuringTheDiagnosisEndsTheStall() {
        submit(spec -> {});
        hang(true, 0, 1);
        pass(11);
        assertThat(quiet.orders(cluster.tasks("j").get(0).getNode())).hasSize(1);

        reports.remove(0);
        pass(40);

        assertThat(stalls()).isZero();
    }

    @Test
    void withoutAPolicyAStallIsOnlyReported() {
        Job job = submit(JobSpec.Builder::clearStall);
        hang(true, 0, 1);

        pass(1_805);

        LiveJobUsage usage = controller.annotate(
                LiveJobUsage.newBuilder().setUid(job.getUid()).build());
        assertThat(usage.getWarning()).startsWith("stalled: no progress for 30m4s; rank 1 on node");
        assertThat(cluster.job("j").getStatus().getAttempt()).isOne();
    }

    @Test
    void theLedgerRefusesAStallOfAnotherAttempt() {
        Job job = submit(spec -> {});

        Outcome outcome = cluster.run(Envelope.newBuilder()
                .setStallJob(StallJob.newBuilder().setJobUid(job.getUid()).setAttempt(2)));

        assertThat(outcome.getRejected().getCode()).isEqualTo(ErrorCode.ERROR_CODE_ILLEGAL_STATE);
    }

    @Test
    @Tag("scheduling")
    void watchingTenThousandNodesWritesNoLogEntry() {
        IntStream.range(3, 10_000).forEach(node -> cluster.gpuNode("n" + node, 1, "H100"));
        submit(spec -> spec.getGroupsBuilder(0).setCount(10_000));
        List<Task> tasks = cluster.tasks("j");
        assertThat(tasks).hasSize(10_000).allMatch(task -> task.getState() == TaskState.TASK_STATE_RUNNING);
        hang(true, IntStream.range(1, 10_000).toArray());
        long revision = cluster.view().revision();

        for (int second = 0; second < 30; second++) {
            nanos += 1_000_000_000L;
            tasks.forEach(this::heartbeat);
            controller.poll();
            reports.values().forEach(report -> report.setQuietMillis(report.getQuietMillis() + 1_000));
        }
        assertThat(cluster.view().revision()).isEqualTo(revision);

        hang(true, 0);
        pass(15);
        assertThat(stalls()).isOne();
    }
}
