package io.surestate.server.subsystem.job.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Dependency;
import io.surestate.api.DependencyKind;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.EndCause;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobArray;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanResult;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.UpdateJob;
import io.surestate.scheduler.cluster.reason.GateReason;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobControllerTest {
    private final BatchCluster cluster = new BatchCluster().node("n1", 4);

    @AfterEach
    void consistent() {
        cluster.assertConsistent();
    }

    private Outcome update(String job, UpdateJob.Builder command) {
        return cluster.run(
                Envelope.newBuilder().setUpdateJob(command.setTenant("default").setJob(job)));
    }

    private Outcome hold(String job, boolean held) {
        return update(job, UpdateJob.newBuilder().setHeld(held));
    }

    private Job array(String name, String indices, int maxRunning) {
        return cluster.submit(
                name, spec -> spec.getArrayBuilder().setIndices(indices).setMaxRunning(maxRunning));
    }

    @Test
    void aTimeLimitCountsFromTheStartIgnoresTheWallClockAndIsNotRetried() {
        cluster.submit(
                "a",
                spec -> spec.setHeld(true)
                        .setTimeLimitMillis(10_000)
                        .getRetryBuilder()
                        .setMaxAttempts(3));
        cluster.advanceSeconds(20);
        assertThat(cluster.phase("a")).isEqualTo("PENDING");
        hold("a", false);
        cluster.server.jumpWall(86_400_000);
        cluster.advanceSeconds(9);
        cluster.newLeader();
        assertThat(cluster.phase("a")).isEqualTo("RUNNING");
        cluster.advanceSeconds(1);
        assertThat(cluster.phase("a")).isEqualTo("FAILED");
        assertThat(cluster.job("a").getStatus().getEndCause()).isEqualTo(EndCause.END_CAUSE_TIME_LIMIT);
        assertThat(cluster.server.state().counts().allocations()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"7,true,FAILED", "8,false,FAILED", "8,true,SUCCEEDED"})
    void oneSuccessMayBeEnoughForAnArrayFromLevelEight(int level, boolean onAny, String result) {
        BatchCluster at = new BatchCluster(level).node("n1", 4);
        at.submit("a", spec -> spec.getArrayBuilder().setIndices("0-2").setSucceedOnAny(onAny));
        at.fail("a_0");
        at.succeed("a_1");
        assertThat(at.phase("a")).isEqualTo("RUNNING");
        at.fail("a_2");
        assertThat(at.phase("a")).isEqualTo(result);
    }

    @Test
    void suchAnArrayRetriesOnlyUntilItsFirstSuccessAndFailsWithoutOne() {
        cluster.submit("none", spec -> spec.getArrayBuilder().setIndices("0-1").setSucceedOnAny(true));
        List.of("none_0", "none_1").forEach(cluster::fail);
        assertThat(cluster.phase("none")).isEqualTo("FAILED");

        cluster.submit("a", spec -> {
            spec.getRetryBuilder().setMaxAttempts(9);
            spec.getArrayBuilder().setIndices("0-1").setSucceedOnAny(true);
        });
        cluster.fail("a_0");
        cluster.advanceSeconds(2);
        assertThat(cluster.phase("a_0")).isEqualTo("RUNNING");
        cluster.succeed("a_1");
        cluster.fail("a_0");
        assertThat(List.of("a_0", "a")).map(cluster::phase).containsExactly("FAILED", "SUCCEEDED");
    }

    @Test
    void eachAttemptHasTheWholeTimeLimit() {
        cluster.submit(
                "a", spec -> spec.setTimeLimitMillis(10_000).getRetryBuilder().setMaxAttempts(2));
        cluster.advanceSeconds(8);
        cluster.fail("a");
        cluster.advanceSeconds(9);
        assertThat(cluster.phase("a")).isEqualTo("RUNNING");
    }

    @Test
    void notBeforeFollowsTheWallClock() {
        cluster.submit("a", spec -> spec.setNotBeforeMillis(cluster.inSeconds(3_605)));
        cluster.server.jumpWall(3_600_000);
        cluster.advanceSeconds(4);
        assertThat(cluster.phase("a")).isEqualTo("PENDING");
        cluster.advanceSeconds(1);
        assertThat(cluster.phase("a")).isEqualTo("RUNNING");
    }

    @Test
    void aDeadlineEndsARunningJobAndOneThatCanNoLongerMeetIt() {
        cluster.submit("runs", spec -> spec.setDeadlineMillis(cluster.inSeconds(10)));
        cluster.submit(
                "waits",
                spec -> spec.setDeadlineMillis(cluster.inSeconds(10))
                        .setTimeLimitMillis(6_000)
                        .setHeld(true));
        cluster.submit(
                "array",
                spec -> spec.setDeadlineMillis(cluster.inSeconds(10))
                        .getArrayBuilder()
                        .setIndices("1-9")
                        .setMaxRunning(1));
        cluster.advanceSeconds(4);
        assertThat(List.of("runs", "waits", "array"))
                .map(cluster::phase)
                .containsExactly("RUNNING", "FAILED", "RUNNING");
        cluster.advanceSeconds(6);
        assertThat(List.of("runs", "array")).map(cluster::phase).containsOnly("FAILED");
    }

    @ParameterizedTest
    @CsvSource({
        "AFTER,true,RUNNING,RUNNING",
        "AFTER_OK,true,PENDING,RUNNING",
        "AFTER_OK,false,PENDING,CANCELLED",
        "AFTER_ANY,false,PENDING,RUNNING",
        "AFTER_NOT_OK,false,PENDING,RUNNING",
        "AFTER_NOT_OK,true,PENDING,CANCELLED"
    })
    void aDependencyMeansTheSameBeforeAndAfterItsJobHasFinished(
            DependencyKind kind, boolean succeeds, String during, String after) {
        Dependencies onA = Dependency.toMessage(List.of(new Dependency(kind, "a")));
        cluster.submit("a", spec -> spec.setHeld(true));
        cluster.submit("early", spec -> spec.setDependencies(onA));
        assertThat(GateReason.of(cluster.server.state(), cluster.job("early")))
                .contains("dependency " + kind.key() + " a");
        hold("a", false);
        assertThat(cluster.phase("early")).isEqualTo(during);
        cluster.newLeader();
        if (succeeds) {
            cluster.succeed("a");
        } else {
            cluster.fail("a");
        }
        cluster.submit("late", spec -> spec.setDependencies(onA));
        assertThat(List.of("early", "late")).map(cluster::phase).containsOnly(after);
    }

    @Test
    void aJobThatNamesItselfMeansItsPredecessor() {
        cluster.submit("a", spec -> {});
        cluster.succeed("a");
        cluster.submit("a", spec -> spec.getDependenciesBuilder().addAfterOk("a"));
        assertThat(cluster.phase("a")).isEqualTo("RUNNING");
    }

    @Test
    void aFailureCancelsTheWholeChain() {
        cluster.submit("j0", spec -> {});
        IntStream.range(0, 300)
                .forEach(i -> cluster.submit(
                        "j" + (i + 1), spec -> spec.getDependenciesBuilder().addAfterOk("j" + i)));
        cluster.fail("j0");
        assertThat(cluster.server.state().jobs()).isEmpty();
        assertThat(cluster.job("j1").getStatus().getReason())
                .isEqualTo("dependency never satisfied: afterOk j0, which ended as FAILED");
    }

    @Test
    void tenThousandQueuedElementsAreOneSmallJob() {
        cluster.submit(
                "a",
                spec -> spec.setHeld(true)
                        .getArrayBuilder()
                        .setIndices("0-9999")
                        .setMaxRunning(3));
        assertThat(cluster.server.state().jobs()).hasSize(1);
        assertThat(cluster.server.state().counts().liveTasks()).isZero();
        assertThat(cluster.job("a").getSerializedSize()).isLessThan(200);
        hold("a", false);
        assertThat(cluster.running()).containsExactly("a_0", "a_1", "a_2");
        assertThat(cluster.server.state().jobs()).hasSize(4);
        assertThat(cluster.phase("a_9999")).isEqualTo("PENDING");
        cluster.cancel("a");
        assertThat(cluster.server.state().jobs()).isEmpty();
        assertThat(cluster.job("a").getStatus().getArray().getCancelled()).isEqualTo(10_000);
    }

    @Tag("slow")
    @Property(tries = 40)
    void everyElementRunsOnceWithinTheLimitAndIsCounted(@ForAll long seed) {
        Random random = new Random(seed);
        BatchCluster own = new BatchCluster().node("n1", 4);
        int limit = 1 + random.nextInt(6);
        own.submit("a", spec -> spec.getArrayBuilder().setIndices("1-39:2").setMaxRunning(limit));
        List<String> ended = new ArrayList<>();
        int failed = 0;
        while (ended.size() < 20) {
            assertThat(own.running()).hasSize(Math.min(20 - ended.size(), Math.min(4, limit)));
            String next = own.running().get(random.nextInt(own.running().size()));
            ended.add(next);
            if (random.nextInt(20) == 0) {
                failed++;
                own.fail(next);
                own.newLeader();
            } else {
                own.succeed(next);
            }
            own.assertConsistent();
        }
        assertThat(ended).doesNotHaveDuplicates();
        assertThat(own.job("a").getStatus().getArray().getSucceeded()).isEqualTo(20 - failed);
        assertThat(own.phase("a")).isEqualTo(failed == 0 ? "SUCCEEDED" : "FAILED");
    }

    @Test
    void jobsDependOnSingleElementsOrTheWholeArray() {
        String uid = array("a", "0-3", 1).getUid();
        cluster.submit("one", spec -> spec.getDependenciesBuilder().addAfterOk(uid + "_1"));
        cluster.submit("three", spec -> spec.getDependenciesBuilder().addAfterOk("a_3"));
        cluster.submit("all", spec -> spec.getDependenciesBuilder().addAfterAny("a"));
        cluster.cancel("a_3");
        assertThat(cluster.phase("three")).isEqualTo("CANCELLED");
        cluster.fail("a_0");
        assertThat(cluster.running()).containsExactly("a_1");
        cluster.succeed("a_1");
        assertThat(cluster.running()).containsExactly("one", "a_2");
        cluster.succeed("a_2");
        assertThat(cluster.running()).containsExactly("one", "all");
        assertThat(cluster.job("a").getStatus().getArray().getUnsuccessful()).isEqualTo("0,3");

        array("a", "0", 1);
        cluster.succeed("a_0");
        assertThat(List.of(uid + "_0", "a_0")).map(cluster::phase).containsExactly("FAILED", "SUCCEEDED");
    }

    @Test
    void correspondingElementsStartInTheOrderInWhichTheOthersSucceed() {
        array("a", "0-2", 0);
        cluster.submit(
                "b",
                spec -> spec.setArray(JobArray.newBuilder().setIndices("0-2"))
                        .getDependenciesBuilder()
                        .addAfterCorresponding("a"));
        cluster.succeed("a_2");
        cluster.fail("a_1");
        assertThat(cluster.running()).containsExactly("a_0", "b_2");
        assertThat(cluster.phase("b_1")).isEqualTo("CANCELLED");
    }

    @Test
    void holdingAnArrayHoldsItsPendingElements() {
        array("a", "0-99", 0);
        hold("a", true);
        cluster.running().forEach(cluster::succeed);
        assertThat(cluster.running()).isEmpty();
        hold("a", false);
        assertThat(cluster.running()).containsExactly("a_4", "a_5", "a_6", "a_7");
    }

    @Test
    void anExternalSchedulerGivesAReasonAndCannotPlaceAHeldJob() {
        cluster.submit(
                "a",
                spec -> spec.setScheduler("mine")
                        .setHeld(true)
                        .getGroupsBuilder(0)
                        .clearResources());
        update("a", UpdateJob.newBuilder().setSchedulerReason("budget spent"));
        assertThat(place("a").getConflicts(0).getMessage()).contains("not held");
        hold("a", false);
        assertThat(GateReason.of(cluster.server.state(), cluster.job("a"))).contains("scheduler mine: budget spent");
        assertThat(place("a").getConflictsList()).isEmpty();
        assertThat(cluster.job("a").getStatus().getSchedulerReason()).isEmpty();
    }

    @Test
    void theLedgerRefusesAnArrayAndANodeThatIsNotSelected() {
        cluster.submit(
                "a",
                spec -> spec.setScheduler("mine")
                        .setArray(JobArray.newBuilder().setIndices("0"))
                        .getGroupsBuilder(0)
                        .clearResources()
                        .addNodeSelector("name!=n1"));
        assertThat(place("a").getConflicts(0).getMessage()).contains("not the array");
        assertThat(place("a_0").getConflicts(0).getMessage()).contains("nodeSelector");
    }

    private PlanResult place(String name) {
        Job job = cluster.job(name);
        return cluster.run(Envelope.newBuilder()
                        .setCommitPlan(CommitPlan.newBuilder()
                                .setPlan(Plan.newBuilder()
                                        .setScheduler("mine")
                                        .addGangs(GangPlacement.newBuilder()
                                                .setJobUid(job.getUid())
                                                .setGeneration(job.getGeneration())
                                                .setAttempt(1)
                                                .addPlacements(Placement.newBuilder()
                                                        .setGroup("g")
                                                        .setNode("n1")
                                                        .setNodeEpoch(cluster.server
                                                                .node("n1")
                                                                .getStatus()
                                                                .getEpoch()))))))
                .getPlan();
    }

    @Test
    void anExclusiveTaskWaitsForAnIdleSelectedNodeAndKeepsOthersOut() {
        cluster.gpuNode("n2", 1, "NVIDIA A100-SXM4");
        cluster.submit("first", spec -> spec.getGroupsBuilder(0).addNodeSelector("v100|a100"));
        cluster.submit(
                "alone",
                spec -> spec.getGroupsBuilder(0).addNodeSelector("name=n2").setExclusive(true));
        assertThat(cluster.running()).containsExactly("first");
        cluster.succeed("first");
        cluster.submit("later", spec -> spec.getGroupsBuilder(0).addNodeSelector("a100"));
        assertThat(cluster.running()).containsExactly("alone");
    }

    @Test
    void theSuccessOfALeaderTaskEndsAGangWithOneTaskPerNode() {
        cluster.node("n2", 4);
        cluster.submit(
                "a",
                spec -> spec.getGroupsBuilder(0)
                        .setCount(2)
                        .setLeader(true)
                        .getTopologyBuilder()
                        .setSpread("node"));
        assertThat(cluster.tasks("a")).map(Task::getNode).containsExactly("n1", "n2");
        cluster.report(cluster.tasks("a").subList(0, 1), report -> report.setState(TaskState.TASK_STATE_SUCCEEDED));
        assertThat(cluster.phase("a")).isEqualTo("SUCCEEDED");
    }

    @Test
    void anOlderFeatureLevelAppliesAJobAsIfItHadNoneOfTheseFields() {
        LoneServer old = LoneServer.leading(1);
        Job.Builder job = LoneServer.job("a", 1, 1_000).toBuilder();
        job.getSpecBuilder().setDeadlineMillis(1).getArrayBuilder().setIndices("0-9");
        old.submit(job.build());
        assertThat(old.state().counts().liveTasks()).isEqualTo(1);
        assertThat(old.state()
                        .liveJob("default", "a")
                        .orElseThrow()
                        .job()
                        .getStatus()
                        .hasArray())
                .isFalse();
    }
}
