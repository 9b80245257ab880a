package io.surestate.server.subsystem.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.NodePools;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.PoolPhase;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.PoolChange;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.PutTenant;
import io.surestate.log.v1.ScalePool;
import io.surestate.log.v1.UncordonNode;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.autoscale.Autoscaler;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.provider.PoolProvider;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class PoolControllerTest extends PoolFixture {
    @Test
    void withoutAPoolNothingIsCalledOrLogged() {
        hangs = true;
        pass(90);
        assertThat(calls).isEmpty();
        assertThat(cluster.server.log().proposed())
                .flatExtracting(LogEntry::getCommandsList)
                .noneMatch(Envelope::hasScalePool);
    }

    @Test
    void growsForAWholeGangBesideWhatIsFreeAndShrinksAfterTheIdleTime() {
        cluster.node("fixed", CORES);
        pool(pool -> pool.setPrice("3600"));
        boots = false;
        cluster.submit("gang", nodes(3));
        pass(5);
        assertThat(provider.running).containsExactly("n1", "n2");
        assertThat(reason("gang")).startsWith("the start of 2 nodes of pool n, due by ");
        boots = true;
        pass(IDLE_SECONDS + 10);
        assertThat(cluster.running()).containsExactly("gang");
        assertThat(provider.added).hasSize(1);
        cluster.succeed("gang");
        pass(IDLE_SECONDS - 2);
        assertThat(provider.removed).isEmpty();
        pass(20);
        assertThat(provider.running).isEmpty();
        assertThat(provider.removed).singleElement().matches(request -> !request.force());
        assertThat(status().getOff()).isEqualTo(4);
        assertThat(cluster.server.node("n1").getStatus().getState()).isEqualTo(NodeState.NODE_STATE_PLANNED);
        assertThat(status().getPoweredMillis() - status().getWastedMillis()).isBetween(74_000L, 82_000L);
        assertThat(NodePools.cost(pool()).longValue()).isEqualTo(status().getPoweredMillis() / 1_000);
    }

    @Test
    void doesNotGrowForJobsThatMoreNodesWouldNotStart() {
        pool(pool -> {});
        cluster.run(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder()
                                .setName("small")
                                .setMax(Quota.newBuilder().setCpuMillicores(CORES * 1_000)))));
        Job held = cluster.submit("held", spec -> spec.setHeld(true));
        cluster.submit("dependent", spec -> spec.getDependenciesBuilder().addAfterOk(held.getUid()));
        cluster.submit("too-wide", nodes(5));
        cluster.submit("small", "over-quota", nodes(2));
        pass(5);
        assertThat(provider.added).isEmpty();
        cluster.submit("small", "first", nodes(1));
        cluster.submit("small", "second", nodes(1));
        pass(5);
        assertThat(provider.running).hasSize(1);
    }

    @Test
    void theCheapestPoolGrowsUnlessTheJobNamesAnother() {
        pool(pool -> pool.setPrice("2"));
        put("spot", pool -> pool.setPrice("0.5"));
        cluster.submit("any", nodes(1));
        pass(5);
        assertThat(provider.running).containsExactly("spot1");
        cluster.succeed("any");
        cluster.submit("named", nodes(1).andThen(spec -> spec.addPools("n")));
        pass(5);
        assertThat(cluster.tasks("named")).extracting(Task::getNode).containsExactly("n1");
    }

    @Test
    void keepsItsMinimumAWarmReserveAndTheForecast() {
        pool(pool -> pool.setMinimum(1).setWarmReserve(1).setForecast(true));
        pass(IDLE_SECONDS * 2);
        assertThat(provider.running).hasSize(1);
        cluster.submit("job", nodes(1));
        pass(IDLE_SECONDS * 2);
        assertThat(provider.running).hasSize(2);
        expectedMillicores = 2 * CORES * 1_000 + 1;
        pass(120);
        assertThat(provider.running).hasSize(3);
        expectedMillicores = 0;
        cluster.succeed("job");
        pass(120);
        assertThat(provider.running).hasSize(1);
    }

    @Test
    void anIdleNodeThatAMaintenanceHasReservedStaysOn() {
        pool(pool -> {});
        cluster.submit("job", nodes(2));
        pass(5);
        cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(
                                ResourceKinds.MAINTENANCE.wrap(ResourceKinds.MAINTENANCE.admit(Maintenance.newBuilder()
                                        .setName("update")
                                        .addNodes("n3")
                                        .build())))));
        AdvanceMaintenance.Builder step = AdvanceMaintenance.newBuilder()
                .setName("update")
                .setSeenRevision(ResourceKinds.MAINTENANCE
                        .in(cluster.view().state())
                        .get("update")
                        .getStatus()
                        .getRevision());
        step.getStatusBuilder()
                .addReservationsBuilder()
                .setMaintenance("update")
                .addNodes("n1")
                .addNodes("n3");
        cluster.run(Envelope.newBuilder().setAdvanceMaintenance(step));

        cluster.succeed("job");
        pass(IDLE_SECONDS * 2);

        assertThat(provider.running).containsExactly("n1");
    }

    @Test
    void learnsItsHardwareFromOneNode() {
        pool(NodePool.Builder::clearTemplate);
        Job gang = cluster.submit("gang", nodes(3));
        assertThat(new Feasibility(DefaultScheduler.probing()).refusal(cluster.server.state(), gang))
                .isEmpty();
        pass(10);
        assertThat(provider.added).extracting(request -> request.nodes().size()).containsExactly(1, 2);
        assertThat(cluster.running()).containsExactly("gang");
    }

    @Test
    void aJobIsFeasibleUpToTheMaximumOfAPoolThatIsOff() {
        pool(pool -> pool.clearNodePrefix().addAllNodes(List.of("a", "b", "c")).setMaximum(2));
        Function<Consumer<JobSpec.Builder>, String> refusal = change -> {
            Job.Builder job = LoneServer.job("job", 1, 1).toBuilder();
            change.accept(job.getSpecBuilder());
            return new Feasibility(DefaultScheduler.probing())
                    .refusal(cluster.server.state(), JobAdmission.admit(job.build(), "default", "anonymous"))
                    .map(Refused::getMessage)
                    .orElse("");
        };
        assertThat(refusal.apply(nodes(2).andThen(spec -> spec.addPools("n")))).isEmpty();
        assertThat(refusal.apply(nodes(3))).contains("does not fit");
        assertThat(refusal.apply(spec -> spec.addPools("typo"))).contains("typo", "a pool: n");
    }

    @Test
    void smallJobsDoNotStarveAGangThatNeedsTheNodesThatAreOff() {
        pool(pool -> {});
        cluster.submit("running", nodes(1).andThen(spec -> spec.setTimeLimitMillis(600_000)));
        pass(5);
        cluster.submit("gang", nodes(4).andThen(spec -> spec.setPriority(1)));
        pass(2);
        cluster.submit("endless", nodes(1));
        pass(10);
        assertThat(provider.running).hasSize(1);
        cluster.succeed("running");
        pass(10);
        assertThat(cluster.running()).containsExactly("gang");
    }

    @Test
    void theNodesOfABlockedGangBootAheadOfItsReservation() {
        pool(pool -> {});
        boots = false;
        cluster.submit("running", nodes(1).andThen(spec -> spec.setTimeLimitMillis(100_000)));
        pass(30);
        boots = true;
        pass(2);
        cluster.submit("gang", nodes(4));
        pass(60);
        assertThat(provider.running).hasSize(1);
        pass(20);
        assertThat(cluster.running()).containsExactly("running");
        assertThat(provider.running).hasSize(4);
    }

    @Test
    void backsOffWithoutCapacityAndTurnsToAnotherPool() {
        pool(pool -> {});
        provider.capacity = 0;
        cluster.submit("job", nodes(1));
        pass(BACKOFF_SECONDS - 5);
        assertThat(provider.added).hasSize(1);
        assertThat(reason("job")).contains("pool n does not grow until", "no capacity for 1 node: sold out");
        provider.capacity = 9;
        cluster.submit("named", nodes(1).andThen(spec -> spec.addPools("n")));
        put("dear", pool -> pool.setPrice("9"));
        pass(4);
        assertThat(provider.running).containsExactly("dear1");
        pass(10);
        assertThat(cluster.running()).containsExactly("job", "named");
    }

    @Test
    void aNodeThatNeverRegistersIsSwitchedOffAndAnotherIsTried() {
        pool(pool -> {});
        boots = false;
        cluster.submit("job", nodes(1));
        pass(BOOT_TIMEOUT_SECONDS + 10);
        assertThat(provider.running).isEmpty();
        assertThat(provider.removed).singleElement().matches(PoolProvider.Request::force);
        assertThat(status().getLastError()).isEqualTo("node n1 did not register within 1 min");
        boots = true;
        pass(BACKOFF_SECONDS);
        assertThat(cluster.tasks("job")).extracting(Task::getNode).containsExactly("n2");
    }

    @Test
    void aHungProviderHoldsUpNothingAndAFailedCallIsRepeatedUnderItsKey() {
        cluster.node("fixed", 1);
        pool(pool -> {});
        pass(2);
        hangs = true;
        cluster.submit("job", nodes(1));
        pass(TIME_LIMIT_SECONDS);
        cluster.submit("small", spec -> {});
        assertThat(cluster.running()).containsExactly("small");
        assertThat(calls).hasSize(1);
        hangs = false;
        provider.fails = true;
        pass(3);
        assertThat(provider.added).as("calls on an old confirmation").isEmpty();
        pass(10);
        assertThat(status().getLastError()).isEqualTo("provider p, add: timed out");
        provider.fails = false;
        pass(15);
        assertThat(provider.added).hasSize(2).containsOnly(provider.added.get(0));
        assertThat(cluster.running()).contains("job");
    }

    @Test
    void aNewLeaderMakesTheCallThatItsPredecessorOnlyIntended() {
        pool(pool -> {});
        pass(2);
        hangs = true;
        cluster.submit("job", nodes(1));
        pass(3);
        long intent = cluster.server.node("n1").getStatus().getPoolMember().getIntent();
        newLeader();
        hangs = false;
        pass(5);
        assertThat(provider.added)
                .extracting(PoolProvider.Request::idempotencyKey)
                .containsExactly("h-" + intent);
        assertThat(cluster.running()).containsExactly("job");
    }

    @Test
    void aLeaderWithoutAMajorityCallsNothing() {
        pool(pool -> pool.setMinimum(1));
        cluster.server.log().confirmReads(false);
        pass(15);
        assertThat(phase("n1")).isEqualTo(PoolPhase.POOL_PHASE_STARTING);
        assertThat(provider.added).isEmpty();
    }

    @Test
    void aDeposedLeaderThatGetsAReadIndexFromItsSuccessorCallsNothing() {
        pool(pool -> pool.setMinimum(1));
        cluster.server.log().confirmReads(false);
        pass(15);
        assertThat(phase("n1")).isEqualTo(PoolPhase.POOL_PHASE_STARTING);

        cluster.server.log().followUnannounced(2, "s2");
        cluster.server.log().confirmReads(true);
        pass(15);

        assertThat(provider.added).isEmpty();
    }

    @Test
    void aJobThatArrivesWhileItsNodePowersOffWaitsUntilEarlierCallsAreOver() {
        pool(pool -> pool.setMaximum(1));
        cluster.submit("first", nodes(1));
        pass(5);
        cluster.succeed("first");
        hangs = true;
        untilStopping("n1");
        cluster.submit("late", nodes(1));
        newLeader();
        hangs = false;
        assertThat(cluster.run(Envelope.newBuilder()
                                .setUncordonNode(UncordonNode.newBuilder().setNode("n1")))
                        .hasRejected())
                .isTrue();
        pass(2 * TIME_LIMIT_SECONDS + 3);
        assertThat(provider.running).isEmpty();
        assertThat(reason("late")).contains("pool n is switching off 1 node");
        pass(15);
        assertThat(cluster.running()).containsExactly("late");
    }

    @Test
    void aStopThatRacesWithAPlacementIsSkipped() {
        pool(pool -> pool.setMinimum(1));
        pass(5);
        PoolChange.Builder stop =
                Autoscaler.change(cluster.server.state().node("n1").orElseThrow(), PoolPhase.POOL_PHASE_STOPPING);
        cluster.submit("job", nodes(1));
        cluster.run(Envelope.newBuilder()
                .setScalePool(ScalePool.newBuilder().setPool("n").addChanges(stop)));
        assertThat(phase("n1")).isEqualTo(PoolPhase.POOL_PHASE_ON);
    }

    @Test
    void aNodeWhoseAgentAnswersIsNotOffWhateverTheProviderSays() {
        pool(pool -> pool.setMinimum(1));
        pass(5);
        provider.lies = true;
        pool(pool -> {});
        untilStopping("n1");
        pass(BOOT_TIMEOUT_SECONDS + 5);
        assertThat(phase("n1")).isEqualTo(PoolPhase.POOL_PHASE_STOPPING);
        assertThat(status().getLastError()).isEqualTo("node n1 was not off within 1 min");
        assertThat(provider.removed).extracting(PoolProvider.Request::force).containsExactly(false, true);
        provider.lies = false;
        pass(BOOT_TIMEOUT_SECONDS + 10);
        assertThat(phase("n1")).isEqualTo(PoolPhase.POOL_PHASE_OFF);
    }

    @Test
    void machinesThatRunUnaskedAreSwitchedOffUnlessCordoned() {
        pool(pool -> {});
        cluster.run(Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode("n2")));
        boots = false;
        provider.running.addAll(List.of("n1", "n2", "n77", "foreign"));
        pass(3 * BOOT_TIMEOUT_SECONDS);
        assertThat(provider.running).containsExactly("foreign", "n2");
        assertThat(cluster.server.state().node("n77")).isEmpty();
    }

    @Test
    void machinesThatRunBeyondTheMaximumAreStoppedAndNeverStarted() {
        put("m", pool -> pool.setMaximum(1));
        pool(pool -> pool.clearNodePrefix().addAllNodes(List.of("a", "b", "c")).setMaximum(1));
        boots = false;
        provider.running.addAll(List.of("a", "b", "c", "m7"));
        pass(BOOT_TIMEOUT_SECONDS - 5);
        assertThat(provider.added).flatExtracting(PoolProvider.Request::nodes).containsExactly("a");
        assertThat(provider.running).containsExactly("a");
        assertThat(status().getOff()).isEqualTo(2);
        assertThat(cluster.server.state().node("m7")).isEmpty();
    }

    @Test
    void aBootTimeoutKeepsTheErrorOfTheCallThatFailed() {
        pool(pool -> pool.setMinimum(1));
        provider.fails = true;
        pass(BOOT_TIMEOUT_SECONDS - 1);
        provider.fails = false;
        hangs = true;
        untilStopping("n1");
        assertThat(status().getLastError())
                .isEqualTo("node n1 did not register within 1 min; provider p, add: timed out");
    }

    @Test
    void contradictorySizesAreRefusedWithoutAProviderToo() {
        assertThatThrownBy(() -> pool(pool -> pool.clearProvider().setMinimum(5)))
                .hasMessageContaining("minimum");
        assertThatThrownBy(() -> pool(pool -> pool.clearProvider().setWarmReserve(5)))
                .hasMessageContaining("warmReserve");
    }

    @Test
    void noChangeOfAPoolForgetsANodeThatIsOn() {
        pool(pool -> {});
        cluster.submit("job", nodes(2));
        pass(5);
        assertThat(delete().getRejected().getMessage()).contains("node n1 is not off");
        assertThat(put("n", pool -> pool.setNodePrefix("m")).hasRejected()).isTrue();
        assertThat(put("n", pool -> pool.setProvider("q")).hasRejected()).isTrue();
        assertThat(put("other", pool -> pool.setNodePrefix("n")).getRejected().getMessage())
                .contains("shares node n1 with pool n");
        pool(pool -> pool.setMaximum(0));
        pass(IDLE_SECONDS * 2);
        assertThat(cluster.running()).containsExactly("job");
        cluster.succeed("job");
        pass(15);
        assertThat(provider.running).isEmpty();
        assertThat(delete().hasRejected()).isFalse();
        assertThat(cluster.server.state().nodes()).isEmpty();
    }

    @Test
    void aPoolWithoutAProviderOnlyNamesNodesAndAgentsCannotJoinByThemselves() {
        cluster.node("a-claimant", CORES, spec -> spec.setPool("n")).node("n1", CORES);
        pool(pool -> pool.clearProvider().clearMaximum());
        cluster.node("n07", CORES);
        cluster.submit("job", nodes(2).andThen(spec -> spec.addPools("n")));
        assertThat(cluster.tasks("job")).extracting(Task::getNode).containsExactlyInAnyOrder("n1", "n07");
        assertThat(delete().hasRejected()).isFalse();
        assertThat(cluster.server.state().nodes())
                .hasSize(3)
                .allMatch(entry -> entry.node().getSpec().getPool().isEmpty());
    }

    @Test
    void levelSevenHasNoPools() {
        BatchCluster old = new BatchCluster(7);
        assertThat(old.run(Envelope.newBuilder()
                                .setScalePool(ScalePool.newBuilder().setPool("n")))
                        .getRejected()
                        .getMessage())
                .contains("level");
    }

    @Test
    void aRetryThatAvoidsAnEmptyNodeStartsAnother() {
        pool(pool -> {});
        cluster.submit(
                "train",
                nodes(1).andThen(
                                spec -> spec.getRetryBuilder().setMaxAttempts(5).setBackoffMaxMillis(1_000)));
        for (int failures = 0; failures < 2; failures++) {
            pass(5);
            assertThat(cluster.tasks("train").get(0).getNode()).isEqualTo("n1");
            cluster.fail("train");
        }
        pass(10);
        assertThat(cluster.tasks("train").get(0).getNode()).isEqualTo("n2");
        pass(2 * IDLE_SECONDS);
        assertThat(provider.running).containsExactly("n2");
    }

    @Test
    void aReasonCountsAStoppingNodeOnce() {
        pool(pool -> pool.setMaximum(1));
        cluster.submit("first", nodes(1));
        pass(5);
        cluster.succeed("first");
        untilStopping("n1");
        hangs = true;
        cluster.silence("n1");
        cluster.submit("second", nodes(1));
        for (int second = 0; second < TIME_LIMIT_SECONDS; second++) {
            pass(1);
            assertThat(reason("second")).containsOnlyOnce("1 node").contains("is switching off 1 node");
        }
    }
}
