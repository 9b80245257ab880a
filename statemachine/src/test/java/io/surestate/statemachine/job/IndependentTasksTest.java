package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.RestartScope;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.fixture.WholeNodes;
import io.surestate.statemachine.state.Conservation;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The job has a trainer on n1, and three workers on n2 to n4 of which it needs two. Each task takes a whole node. */
class IndependentTasksTest {

    private final WholeNodes nodes = new WholeNodes();
    private final TestCluster cluster = nodes.cluster;
    private String uid = "";

    @AfterEach
    void isConserved() {
        assertThat(Conservation.problems(cluster.state())).isEmpty();
        nodes.close();
    }

    private static JobSpec.Builder spec() {
        JobSpec.Builder spec = WholeNodes.spec(2, 3, 0);
        spec.addGroups(
                0, spec.getGroups(0).toBuilder().setName("trainer").setCount(1).clearMinCount());
        spec.getGroupsBuilder(1).setRestart(RestartScope.RESTART_SCOPE_TASK);
        spec.getRetryBuilder().setMaxAttempts(3).setBackoffMillis(1_000).clearBackoffMaxMillis();
        return spec;
    }

    private void start(JobSpec.Builder spec) {
        uid = cluster.submit("rl", spec.build()).getUid();
        placeAll();
    }

    private void placeAll() {
        GangPlacement.Builder all = nodes.gang(uid, 0, "n2", "n3", "n4");
        if (entry().hasGang()) {
            all.addPlacements(0, trainerOn("n1").getPlacements(0));
        }
        nodes.commit(all);
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
    }

    private GangPlacement.Builder trainerOn(String node) {
        GangPlacement.Builder gang = nodes.gang(uid, 0, node);
        gang.getPlacementsBuilder(0).setGroup("trainer");
        return gang;
    }

    private JobEntry entry() {
        return cluster.state().job(uid).orElseThrow();
    }

    private JobStatus status() {
        return entry().job().getStatus();
    }

    private Task trainer() {
        return entry().task("trainer", 0).orElseThrow();
    }

    private Task worker(int index) {
        return cluster.task(uid, index);
    }

    private void fail(Task task) {
        fail(task, 1);
    }

    private void fail(Task task, int exitCode) {
        cluster.report(
                task,
                TaskState.TASK_STATE_FAILED,
                report -> report.setExitCode(exitCode).setPid(7));
    }

    private void pass(long millis) {
        cluster.advance(millis);
        Envelope.Builder command = Envelope.newBuilder();
        command.getReconcileJobsBuilder().addJobsBuilder().setJobUid(uid);
        cluster.run(command.build());
    }

    private List<String> states() {
        return cluster.tasks(uid).stream()
                .map(task -> task.getState().name().replace("TASK_STATE_", "") + " " + task.getAttempt())
                .toList();
    }

    @Test
    void aWorkerRestartsAloneOnItsNodeWithABackoffOfItsOwn() {
        start(spec());

        fail(worker(1));
        assertThat(worker(1).getBackoffMillis()).isBetween(750L, 1_000L);
        fail(worker(1));
        fail(worker(2));

        assertThat(states()).containsExactly("RUNNING 1", "RUNNING 1", "ALLOCATED 3", "ALLOCATED 2");
        assertThat(nodes.nodes(uid)).containsExactly("n1", "n2", "n3", "n4");
        assertThat(worker(1).getBackoffMillis()).isBetween(1_500L, 2_000L);
        assertThat(worker(2).getBackoffMillis()).isBetween(750L, 1_000L);
        assertThat(status())
                .extracting("phase", "attempt", "failures", "taskRestarts")
                .containsExactly(JobPhase.JOB_PHASE_RUNNING, 1, 0, 3);
        assertThat(cluster.engine().view().history().task(uid, 2, "worker", 1)).isPresent();
        assertThat(cluster.events(uid).getLast())
                .extracting("kind", "task", "attempt")
                .containsExactly(JobEventKind.JOB_EVENT_KIND_TASK_RESTARTED, "worker/2", 1);
    }

    @Test
    void aSignalCanGoToOneTask() {
        start(spec());
        Envelope.Builder signal = Envelope.newBuilder();
        signal.getSignalJobBuilder()
                .setTenant(Commands.TENANT)
                .setJob(uid)
                .setNumber(9)
                .setGroup("worker")
                .setIndex(0);

        cluster.run(signal.build());
        signal.getSignalJobBuilder().setIndex(3);

        assertThat(cluster.tasks(uid)).extracting(Task::getSignalsCount).containsExactly(0, 1, 0, 0);
        assertThat(cluster.run(signal.build()).getRejected().getMessage()).contains("in which such a task runs");
    }

    @Test
    void aWorkerThatHasRunForAMinuteBeginsAnew() {
        start(spec());
        for (int failures = 0; failures < 5; failures++) {
            cluster.advance(JobLimits.TASK_STABLE_MILLIS);
            fail(worker(0));
            cluster.report(worker(0), TaskState.TASK_STATE_RUNNING);
        }

        assertThat(worker(0)).extracting("node", "attempt", "failures").containsExactly("n2", 6, 1);
    }

    @Test
    void aWorkerWithoutRetriesLeavesItsNodeAndTheJobFailsBelowItsMinimum() {
        start(spec());
        IntStream.range(0, 3).forEach(any -> fail(worker(0)));

        assertThat(states()).containsExactly("RUNNING 1", "PENDING 4", "RUNNING 1", "RUNNING 1");
        assertThat(entry().wantsMore()).isTrue();

        IntStream.range(0, 3).forEach(any -> fail(worker(1)));
        nodes.stopped(uid);

        assertThat(cluster.finished(uid).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_FAILED);
        assertThat(cluster.finished(uid).getStatus().getReason()).contains("worker/1", "below its minimum");
    }

    @Test
    void aFatalExitCodeFailsTheJobAlsoWhileTheGangRestarts() {
        JobSpec.Builder spec = spec();
        spec.getRetryBuilder().getExitCodesBuilder().addFailJob(64);
        start(spec);
        fail(trainer());

        fail(worker(0), 64);
        nodes.stopped(uid);

        assertThat(cluster.finished(uid).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_FAILED);
        assertThat(cluster.state().counts().allocations()).isZero();
    }

    @Test
    void workersRunOnWhileTheGangRestartsAndTheirFailuresThenDoNotCount() {
        JobSpec.Builder spec = spec().clearCheckpoint();
        spec.getRetryBuilder().setBackoffMillis(300_000);
        start(spec);

        fail(trainer());
        IntStream.range(0, 5).forEach(any -> fail(worker(0)));
        assertThat(states()).containsExactly("PENDING 2", "ALLOCATED 6", "RUNNING 1", "RUNNING 1");
        pass(JobLimits.IN_PLACE_BACKOFF_MILLIS_MAX);

        assertThat(states()).containsExactly("ALLOCATED 2", "ALLOCATED 6", "RUNNING 1", "RUNNING 1");
        assertThat(status()).extracting("phase", "attempt").containsExactly(JobPhase.JOB_PHASE_RUNNING, 2);
    }

    @Test
    void aLostTrainerIsReplacedBesideItsWorkers() {
        start(spec());

        cluster.loseNode("n1");
        assertThat(entry().wantsReplacements()).isTrue();
        nodes.commit(trainerOn("n5"));

        assertThat(states()).containsExactly("ALLOCATED 2", "RUNNING 1", "RUNNING 1", "RUNNING 1");
    }

    @Test
    void withoutAReplacementForTheTrainerTheWholeJobReturnsToTheQueue() {
        start(spec());
        cluster.report(worker(2), TaskState.TASK_STATE_SUCCEEDED);
        cluster.loseNode("n1");

        pass(JobLimits.REPLACEMENT_WAIT_MILLIS_MAX);
        assertThat(states()).containsExactly("PENDING 2", "STOPPING 1", "STOPPING 1", "SUCCEEDED 1");
        assertThat(Conservation.problems(cluster.state())).isEmpty();
        nodes.stopped(uid);

        assertThat(states()).containsOnly("PENDING 2");
        assertThat(status()).extracting("phase", "attempt").containsExactly(JobPhase.JOB_PHASE_PENDING, 2);
    }

    @Test
    void aGroupBelowItsMinimumWaitsAMinuteForNodes() {
        start(spec());
        cluster.loseNode("n2");
        assertThat(status().getReplaceUntilMillis()).isZero();
        cluster.loseNode("n3");
        nodes.commit(nodes.gang(uid, 0, "n5"));
        pass(JobLimits.REPLACEMENT_WAIT_MILLIS_MAX);
        assertThat(states()).containsExactly("RUNNING 1", "ALLOCATED 2", "PENDING 2", "RUNNING 1");

        cluster.loseNode("n4");
        pass(JobLimits.REPLACEMENT_WAIT_MILLIS_MAX);
        nodes.stopped(uid);

        assertThat(status())
                .extracting("phase", "attempt", "failures")
                .containsExactly(JobPhase.JOB_PHASE_PENDING, 2, 0);
    }

    @Test
    void aResizeTouchesNoOtherTaskAlsoWhileTheGangRestarts() {
        start(spec());
        fail(trainer());

        cluster.run(Commands.resize("rl", 2));
        nodes.stopped(uid);
        pass(1_000);

        assertThat(states()).containsExactly("ALLOCATED 2", "RUNNING 1", "RUNNING 1", "PENDING 2");
        assertThat(status().getPreemptedUntilMillis()).isZero();
    }

    @Test
    void aPreemptionTakesAnyWorkerAboveTheMinimumAndOtherwiseAll() {
        start(spec());
        nodes.commit(nodes.preempting(
                cluster.submit("a", WholeNodes.spec(1, 1, 0).build()).getUid(), 0, "n2"));
        assertThat(states()).containsExactly("RUNNING 1", "STOPPING 1", "RUNNING 1", "RUNNING 1");

        nodes.commit(nodes.preempting(
                cluster.submit("b", WholeNodes.spec(1, 1, 0).build()).getUid(), 0, "n3"));

        assertThat(states()).containsOnly("STOPPING 1");
    }

    @Test
    void onlyTheGangCommitsCheckpointsAndItsEndEndsTheJob() {
        start(spec());

        cluster.report(trainer(), TaskState.TASK_STATE_RUNNING, report -> report.setCheckpointStep(5));
        assertThat(status().getCheckpoint().getStep()).isEqualTo(5);
        cluster.report(trainer(), TaskState.TASK_STATE_SUCCEEDED);
        nodes.stopped(uid);

        assertThat(cluster.finished(uid).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED);
    }

    @Test
    void aTrainerThatSucceededOnALostNodeEndsTheJobLate() {
        start(spec());
        TaskReport late = cluster.reportOf(trainer())
                .setState(TaskState.TASK_STATE_SUCCEEDED)
                .build();
        cluster.loseNode("n1");

        cluster.run(Commands.register("n1"));
        cluster.report("n1", late);
        nodes.stopped(uid);

        assertThat(cluster.finished(uid).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED);
    }

    @Test
    void aJobWithoutAGangSucceedsWithItsLastTaskButNotBelowItsMinimum() {
        start(spec().clearCheckpoint().removeGroups(0));
        fail(worker(0));
        cluster.report(worker(0), TaskState.TASK_STATE_SUCCEEDED);
        cluster.loseNode("n3");
        cluster.loseNode("n4");
        assertThat(status()).extracting("phase", "attempt").containsExactly(JobPhase.JOB_PHASE_PENDING, 2);

        nodes.commit(nodes.gang(uid, 0, "n5", "n6", "n7"));
        cluster.reportAll(uid, TaskState.TASK_STATE_SUCCEEDED);

        assertThat(cluster.finished(uid).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED);
    }

    @ParameterizedTest
    @CsvSource({"1, JOB_PHASE_SUCCEEDED", "2, JOB_PHASE_FAILED"})
    void withoutAGangATaskStaysFailedAndTheMinimumMustSucceed(int failing, JobPhase end) {
        start(spec().clearCheckpoint().removeGroups(0));
        IntStream.range(0, 3).forEach(any -> fail(worker(0)));
        assertThat(states()).containsExactly("FAILED 3", "RUNNING 1", "RUNNING 1");
        assertThat(entry().wantsMore()).isFalse();

        cluster.report(worker(2), TaskState.TASK_STATE_SUCCEEDED);
        if (failing == 1) {
            cluster.report(worker(1), TaskState.TASK_STATE_SUCCEEDED);
        } else {
            IntStream.range(0, 3).forEach(any -> fail(worker(1)));
        }

        assertThat(cluster.finished(uid).getStatus().getPhase()).isEqualTo(end);
    }

    @Test
    void eachWorkerOfANodeHasPortsOfItsOwn() {
        cluster.run(Commands.register(
                Commands.hello("p").setSpec(Commands.nodeSpec().setMasterPorts("100-119"))));
        JobSpec.Builder spec = spec().addPorts("a").addPorts("b");
        spec.getGroupsBuilderList().forEach(group -> group.getResourcesBuilder().setCpuMillicores(1_000));
        uid = cluster.submit("rl", spec.build()).getUid();
        GangPlacement.Builder all =
                nodes.gang(uid, 0, "p", "p", "p").addPlacements(trainerOn("p").getPlacements(0));
        IntStream.range(0, 4)
                .forEach(at -> all.getPlacementsBuilder(at)
                        .setClaim(Plans.core(at, Plans.WHOLE).toBuilder().setMemoryBytes(100)));
        nodes.commit(all);

        fail(worker(1));

        assertThat(nodes.on("p").stream().flatMap(one -> Stream.of(one.getFirstPort(), one.getFirstPort() + 1)))
                .hasSize(8)
                .doesNotHaveDuplicates()
                .allMatch(port -> port >= 110 && port != status().getMasterPort());
    }

    @ParameterizedTest
    @CsvSource({"13, 2", "14, 1"})
    void aTaskThatLeavesAnElasticGangRaisesOnlyItsOwnAttempt(int level, int attempt) {
        try (WholeNodes at = new WholeNodes(level)) {
            String job = at.run("elastic", WholeNodes.spec(1, 2, 0), "n1", "n2");
            at.cluster.run(Commands.resize("elastic", 1));
            at.stopped(job);

            assertThat(at.cluster.job(job).getStatus().getAttempt()).isEqualTo(attempt);
            assertThat(at.cluster.task(job, 1).getAttempt()).isEqualTo(2);
        }
    }
}
