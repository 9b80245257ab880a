package io.surestate.statemachine.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.CountableUse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanResult;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SetCountable;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import org.junit.jupiter.api.Test;

/** Licences and the like belong to the whole cluster: never more are allocated than there are, wherever tasks run. */
class ClusterConsumablesTest {
    private static final String ANSYS = "licenses/ansys";

    @Test
    void tasksOnAllNodesShareWhatTheClusterHas() {
        try (TestCluster cluster = cluster(3)) {
            Job first = cluster.start("first", asking(2, 1));
            assertThat(use(cluster)).isEqualTo(of(3, 2, 1));
            PlanResult refused = place(cluster, cluster.submit("second", asking(2, 1)));
            PlanConflict conflict = refused.getConflicts(0);
            assertThat(conflict.getKind()).isEqualTo(ConflictKind.CONFLICT_KIND_TAKEN);
            assertThat(conflict.getMessage()).startsWith(ANSYS + ": \"1\" (expected: at most 0, which is free");
            assertThat(use(cluster)).isEqualTo(of(3, 2, 1));
            cluster.reportAll(first.getUid(), TaskState.TASK_STATE_SUCCEEDED);
            assertThat(use(cluster)).isEqualTo(of(3, 0, 3));
        }
    }

    @Test
    void theClustersNameWinsOverANodesOwn() {
        try (TestCluster cluster = cluster(1)) {
            Hello.Builder own = Commands.hello("n3");
            own.getSpecBuilder()
                    .addCountables(Countable.newBuilder().setName(ANSYS).setAmount(50))
                    .addCountables(Countable.newBuilder().setName("ports").setAmount(4));
            cluster.run(Commands.register(own));
            Claim claim = Claim.newBuilder()
                    .addCountables(Countable.newBuilder().setName(ANSYS).setAmount(1))
                    .addCountables(Countable.newBuilder().setName("ports").setAmount(3))
                    .build();
            assertThat(cluster.run(Plans.commit(Plans.named("a", Plans.on(cluster, "n3", claim))))
                            .getPlan()
                            .getConflictsList())
                    .isEmpty();
            Claim held = cluster.state().named(Commands.TENANT, "a").get(0).getClaim();
            assertThat(held.getClusterCountablesList())
                    .extracting(Countable::getName)
                    .containsExactly(ANSYS);
            assertThat(held.getCountablesList()).extracting(Countable::getName).containsExactly("ports");
        }
    }

    @Test
    void whereTheTotalIsLoweredHoldersStayAndNothingNewIsGiven() {
        try (TestCluster cluster = cluster(4)) {
            Job job = cluster.start("first", asking(3, 1));
            set(cluster, 2);
            assertThat(use(cluster)).isEqualTo(of(2, 3, 0));
            assertThat(cluster.job(job.getUid()).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
            assertThat(place(cluster, cluster.submit("next", asking(1, 1))).getConflictsCount())
                    .isEqualTo(1);
            remove(cluster);
            assertThat(use(cluster)).isEqualTo(of(0, 3, 0));
            cluster.reportAll(job.getUid(), TaskState.TASK_STATE_SUCCEEDED);
            assertThat(cluster.state().consumables().uses()).isEmpty();
        }
    }

    @Test
    void whatIsBeingReleasedCountsAndANominationWaitsForItOnAnotherNode() {
        try (TestCluster cluster = cluster(1)) {
            Job holder = cluster.start("holder", asking(1, 1));
            Job next = cluster.submit("next", asking(1, 1));
            Allocation place = cluster.state()
                    .allocation(
                            cluster.task(holder.getUid(), 0).getNode(),
                            cluster.task(holder.getUid(), 0).getAllocationId())
                    .orElseThrow();
            String other = place.getNode().equals("n1") ? "n2" : "n1";
            GangPlacement.Builder gang = Placer.place(cluster.state(), next.getUid()).toBuilder();
            gang.getPlacementsBuilder(0).setNode(other).setNodeEpoch(cluster.epoch(other));
            cluster.run(Commands.plan(
                    gang.setNominate(true).addEvictions(Plans.evict(place)).build()));
            assertThat(cluster.job(next.getUid()).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_NOMINATED);
            assertThat(use(cluster)).isEqualTo(of(1, 1, 0));
            cluster.reportAll(holder.getUid(), TaskState.TASK_STATE_CANCELLED);
            assertThat(cluster.job(next.getUid()).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
            assertThat(cluster.state().takersOfCluster())
                    .extracting(Allocation::getState)
                    .containsExactly(AllocationState.ALLOCATION_STATE_BOUND);
        }
    }

    @Test
    void badNamesAndAmountsAreRefused() {
        try (TestCluster cluster = cluster(1)) {
            TestCluster.assertRefused(cluster.run(set("no blanks", 1)), ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
            TestCluster.assertRefused(cluster.run(set(ANSYS, -1)), ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
            TestCluster.assertRefused(cluster.run(set(ANSYS, Long.MAX_VALUE)), ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
        }
    }

    @Test
    void theClusterCountsSoManyNamesAndNoMore() {
        try (TestCluster cluster = cluster(1)) {
            for (int i = 1; i < LedgerLimits.CLUSTER_CONSUMABLES_MAX; i++) {
                assertThat(cluster.run(set("thing-" + i, 1)).hasMeta()).isTrue();
            }
            TestCluster.assertRefused(cluster.run(set("one-more", 1)), ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
            assertThat(cluster.run(set(ANSYS, 2)).hasMeta()).isTrue();
        }
    }

    private static TestCluster cluster(long licenses) {
        TestCluster cluster = TestCluster.with("n1", "n2");
        set(cluster, licenses);
        return cluster;
    }

    private static void set(TestCluster cluster, long amount) {
        assertThat(cluster.run(set(ANSYS, amount)).hasMeta()).isTrue();
    }

    private static Envelope set(String name, long amount) {
        return Envelope.newBuilder()
                .setSetCountable(SetCountable.newBuilder()
                        .setCountable(Countable.newBuilder().setName(name).setAmount(amount)))
                .build();
    }

    private static void remove(TestCluster cluster) {
        cluster.run(Envelope.newBuilder()
                .setSetCountable(SetCountable.newBuilder()
                        .setCountable(Countable.newBuilder().setName(ANSYS))
                        .setRemove(true))
                .build());
    }

    private static JobSpec asking(int tasks, long each) {
        JobSpec.Builder spec = Commands.gang(tasks, 1_000, 100);
        spec.getGroupsBuilder(0)
                .getResourcesBuilder()
                .addCountables(Countable.newBuilder().setName(ANSYS).setAmount(each));
        return spec.build();
    }

    private static PlanResult place(TestCluster cluster, Job job) {
        return cluster.run(Commands.plan(Placer.place(cluster.state(), job.getUid())))
                .getPlan();
    }

    private static CountableUse use(TestCluster cluster) {
        return cluster.state().consumables().uses().get(0);
    }

    private static CountableUse of(long total, long held, long free) {
        return CountableUse.newBuilder()
                .setName(ANSYS)
                .setTotal(total)
                .setHeld(held)
                .setFree(free)
                .build();
    }
}
