package io.surestate.statemachine.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.Conservation;
import io.surestate.statemachine.state.ImexChannels;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.StateLoader;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImexChoiceTest extends ImexCluster {
    private void raiseLevel() {
        cluster.run(Commands.raiseLevel(FeatureLevels.IMEX_CHANNELS));
    }

    private List<String> channels(String uid) {
        return allocations(uid).stream()
                .map(allocation -> allocation.getNode() + ":"
                        + allocation.getImexChannel().getDomain()
                        + allocation.getImexChannel().getNumber())
                .toList();
    }

    @Test
    void eachJobGetsItsOwnChannelInEachDomain() {
        raiseLevel();
        node("n1", 1, "a", 8);
        node("n2", 2, "a", 8);
        node("n3", 4, "b", 8);
        assertThat(channels(start("first", gpus(2)))).containsExactly("n1:a1", "n2:a1");
        assertThat(channels(start("second", gpus(2)))).containsExactly("n2:a2", "n3:b1");
        assertThat(channels(start("single", gpus(1)))).containsExactly("n3:0");
        assertThat(channels(start("cpu", Commands.gang(2, 10, 1)))).containsOnly("n1:0");
    }

    @Test
    void jobsWithOneGpuTaskShareNoChannel() {
        cluster.run(Commands.raiseLevel(FeatureLevels.CHANNELS_FOR_ALL - 1));
        node("n1", 4, "a", 8);
        assertThat(numbers(start("earlier", gpus(1)))).containsExactly("n1:0");

        cluster.run(Commands.raiseLevel(FeatureLevels.CHANNELS_FOR_ALL));
        assertThat(numbers(start("first", gpus(1)))).containsExactly("n1:1");
        assertThat(numbers(start("second", gpus(1)))).containsExactly("n1:2");
        assertThat(numbers(start("cpu", Commands.gang(1, 10, 1)))).containsExactly("n1:0");
    }

    @Test
    void aChannelIsFreeOnlyWhenTheLastTaskOfAnEvictedJobHasEnded() {
        raiseLevel();
        node("n1", 8, "a", 2);
        String victim = start("victim", gpus(2));
        String next = cluster.submit("next", gpus(2).build()).getUid();
        cluster.reportAll(victim, TaskState.TASK_STATE_RUNNING);
        cluster.run(Commands.plan(GangPlacement.newBuilder()
                .addAllEvictions(allocations(victim).stream().map(Plans::evict).toList())
                .build()));
        cluster.report(cluster.task(victim, 0), TaskState.TASK_STATE_CANCELLED);

        assertThat(commit(next).getConflictsList())
                .extracting(PlanConflict::getKind, PlanConflict::getWhat)
                .containsExactly(tuple(ConflictKind.CONFLICT_KIND_TAKEN, "IMEX channels"));
        assertThat(channels(next)).isEmpty();

        cluster.report(cluster.task(victim, 1), TaskState.TASK_STATE_CANCELLED);
        cluster.place(next);
        assertThat(channels(next)).containsExactly("n1:a1", "n1:a1");
    }

    @Test
    void aHoldKeepsItsChannel() {
        raiseLevel();
        node("n1", 8, "a", 8);
        String held = cluster.submit(
                        "held", gpus(2).setScheduler(Plans.SCHEDULER).build())
                .getUid();
        cluster.run(Plans.hold(10_000, Plans.gang(cluster, held)));
        assertThat(channels(start("other", gpus(2)))).containsOnly("n1:a2");
        cluster.run(Plans.confirm(allocations(held).get(0).getHold()));
        assertThat(channels(held)).containsExactly("n1:a1", "n1:a1");
    }

    @Test
    void tasksThatJoinUseTheChannelOfTheOthers() {
        raiseLevel();
        node("n1", 3, "a", 8);
        String earlier = start("earlier", gpus(2));
        JobSpec.Builder spec = gpus(4);
        spec.getGroupsBuilder(0).setMinCount(1);
        String elastic = start("elastic", spec);
        cluster.reportAll(earlier, TaskState.TASK_STATE_SUCCEEDED);
        cluster.place(elastic);
        assertThat(channels(elastic)).containsExactly("n1:a2", "n1:a2", "n1:a2");

        node("n2", 1, "a", 0);
        assertThat(commit(elastic).getConflictsList())
                .extracting(PlanConflict::getKind)
                .containsExactly(ConflictKind.CONFLICT_KIND_NODE);
    }

    @Test
    void aSpareBringsTheChannelIntoTheNextAttempt() {
        raiseLevel();
        List.of("n1", "n2", "n3").forEach(name -> node(name, 1, "a", 8));
        JobSpec.Builder spec = gpus(2).setOnLeaseEnd(LeaseEnd.LEASE_END_STOP);
        spec.getGroupsBuilder(0).setSpares(1);
        String uid = start("spared", spec);
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        cluster.loseNode("n1");
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_CANCELLED);
        assertThat(cluster.job(uid).getStatus().getAttempt()).isEqualTo(2);
        assertThat(channels(uid)).containsExactly("n2:a1", "n3:a1");
    }

    @Test
    void aGangWithOneOldAgentSharesChannelZero() {
        raiseLevel();
        node("n1", 1, "a", 8);
        node("n2", 1, "a", 0);
        assertThat(channels(start("mixed", gpus(2)))).containsExactly("n1:0", "n2:0");
    }

    @Test
    void aGangFromBelowTheLevelGrowsOnChannelZero() {
        cluster.run(Commands.raiseLevel(FeatureLevels.IMEX_CHANNELS - 1));
        node("n1", 2, "a", 8);
        JobSpec.Builder spec = gpus(3);
        spec.getGroupsBuilder(0).setMinCount(1);
        String uid = start("old", spec);
        raiseLevel();
        node("n2", 1, "a", 8);
        cluster.place(uid);
        assertThat(channels(uid)).containsExactly("n1:0", "n1:0", "n2:0");
    }

    @Test
    void aStateThatIsLoadedKnowsTheChannels() {
        raiseLevel();
        node("n1", 2, "a", 8);
        start("job", gpus(2));
        StateLoader loader = new StateLoader();
        NodeEntry node = cluster.state().node("n1").orElseThrow();
        loader.add(cluster.state().meta());
        loader.add(node.node());
        cluster.state().jobs().forEach(job -> {
            loader.add(job.job());
            job.tasks().forEach(loader::add);
        });
        node.allocations().forEach(loader::add);
        assertThat(ImexChannels.lowestFree(loader.build(cluster.state().revision(), TestCluster.TERM), "a"))
                .isEqualTo(2);
    }

    @Test
    void theAuditFindsAChannelOfTwoJobs() {
        raiseLevel();
        node("n1", 4, "a", 8);
        Allocation first = allocations(start("first", gpus(2))).get(0);
        Allocation second = allocations(start("second", gpus(2))).get(0);
        Change fault = new Change.AllocationPut(
                second.toBuilder().setImexChannel(first.getImexChannel()).build());
        assertThat(Conservation.problems(cluster.state().apply(fault)))
                .anyMatch(problem -> problem.startsWith("IMEX channel 1 of a is held by jobs"))
                .anyMatch(problem -> problem.contains("uses two IMEX channels"));
    }

    @Test
    void aRestartInPlaceKeepsTheChannel() {
        raiseLevel();
        node("n1", 8, "a", 8);
        String first = start("first", gpus(2));
        JobSpec.Builder spec = gpus(2);
        spec.getCheckpointBuilder().setIntervalMillis(1_000);
        spec.getRetryBuilder().setMaxAttempts(2);
        String uid = start("train", spec);
        cluster.reportAll(first, TaskState.TASK_STATE_SUCCEEDED);

        cluster.report(cluster.task(uid, 0), TaskState.TASK_STATE_FAILED);
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_CANCELLED);

        assertThat(cluster.job(uid).getStatus().getAttempt()).isEqualTo(2);
        assertThat(channels(uid)).containsExactly("n1:a2", "n1:a2");
    }
}
