package io.surestate.server.subsystem.service;

import static io.surestate.server.subsystem.service.ServiceCluster.oneGpu;
import static io.surestate.server.subsystem.service.ServiceCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PowerBudget;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceWait;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.WaitCode;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.ReconcileService;
import io.surestate.log.v1.ReplicaStop;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.estimate.Explainer;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MinReadyTest {
    private static final int RESERVE_AFTER_SECONDS = 60;

    private static Eviction.Builder eviction(ServiceCluster at, String replica) {
        Task task = at.cluster.tasks(replica).get(0);
        long epoch = at.cluster
                .view()
                .state()
                .allocation(task.getNode(), task.getAllocationId())
                .orElseThrow()
                .getEpoch();
        return Eviction.newBuilder()
                .setAllocation(AllocationRef.newBuilder()
                        .setNode(task.getNode())
                        .setId(task.getAllocationId())
                        .setEpoch(epoch));
    }

    @Test
    void theLedgerRefusesAPlanThatEvictsOneReplicaTooMany() {
        ServiceCluster at = new ServiceCluster(2);
        at.start(spec("v1", 2).setMinReady(1));
        Plan.Builder plan = Plan.newBuilder().setScheduler("other");
        plan.addGangsBuilder().addEvictions(eviction(at, "chat-1")).addEvictions(eviction(at, "chat-2"));
        Outcome outcome = at.cluster.run(
                Envelope.newBuilder().setCommitPlan(CommitPlan.newBuilder().setPlan(plan)));

        assertThat(outcome.getPlan().getConflictsList())
                .singleElement()
                .extracting(PlanConflict::getMessage)
                .asString()
                .contains("minReady 1");
        assertThat(at.ready()).hasSize(2);
    }

    @Test
    void theLedgerRefusesAStepThatWasDecidedBeforeAnotherReplicaFailed() {
        ServiceCluster at = new ServiceCluster(2);
        at.start(spec("v1", 2).setMinReady(1));
        ReconcileService.Builder step = ReconcileService.newBuilder()
                .setService(ServiceCluster.KEY)
                .setStatus(at.status())
                .addStops(ReplicaStop.newBuilder()
                        .setJobUid(at.cluster.job("chat-1").getUid()));
        at.cluster.fail("chat-2");
        Outcome outcome = at.cluster.run(Envelope.newBuilder()
                .setReconcileService(step.setSeenRevision(at.status().getRevision())));

        assertThat(outcome.getRejected().getMessage()).contains("minReady");
        assertThat(at.cluster.phase("chat-1")).isEqualTo("RUNNING");
    }

    @Test
    void aDrainStartsTheReplacementFirstEvenWithoutMinReady() {
        ServiceCluster at = new ServiceCluster(2);
        at.start(spec("v1", 1));
        String node = at.ready().get(0).getNode();
        at.drain(node, 0);
        at.pass(10);

        assertThat(at.fewestReady).isOne();
        assertThat(at.cluster.view().state().node(node).orElseThrow().allocations())
                .isEmpty();
    }

    @Test
    void onAFullClusterADrainStopsAtMinReadySaysSoAndIsForcedByADeadline() {
        ServiceCluster at = new ServiceCluster(2);
        at.start(spec("v1", 2).setMinReady(1));
        at.drain("n0", 0);
        at.drain("n1", 0);
        at.pass(120);
        Replica last = at.ready().get(0);
        assertThat(at.fewestReady).isOne();
        assertThat(at.status().getWaitsFor()).isEqualTo(ServiceWait.SERVICE_WAIT_MIN_READY);
        assertThat(at.cluster.server.core().migration().reason(last.getJobUid()).orElseThrow())
                .contains("minReady 1");

        at.drain(last.getNode(), 1_000);
        at.pass(3);
        assertThat(at.cluster.running()).isEmpty();
    }

    @Test
    void aPreemptionWaitsForAReplacementOnANodeThatItCannotUse() {
        ServiceCluster at = new ServiceCluster(1);
        at.allowPreemption();
        at.start(spec("v1", 1).setMinReady(1));
        at.cluster.submit(
                "urgent", job -> oneGpu(job.setPriority(9).getGroupsBuilder(0).addNodeSelector("name=n0")));
        at.pass(30);
        assertThat(at.cluster
                        .server
                        .core()
                        .scheduling()
                        .waitReason(at.cluster.job("urgent"))
                        .orElseThrow()
                        .getCode())
                .isEqualTo(WaitCode.WAIT_CODE_MIN_READY);
        assertThat(at.status().getWaitsFor()).isEqualTo(ServiceWait.SERVICE_WAIT_MIN_READY);

        at.node(spec -> {});
        at.pass(10);
        assertThat(at.cluster.running()).containsExactly("urgent", "chat-2");
        assertThat(at.status().getReplicasList()).hasSize(1);
        assertThat(at.fewestReady).isOne();
    }

    /** Returns a cluster in which the service needs both GPUs, which are guaranteed to the tenant {@code owner}. */
    private static ServiceCluster borrowing() {
        ServiceCluster at = new ServiceCluster(2);
        ClusterSettings settings = ResourceKinds.SETTINGS
                .in(at.cluster.view().state())
                .firstEntry()
                .getValue();
        at.put(ConfigResource.newBuilder()
                .setSettings(settings.toBuilder().setReserveAfterMillis(RESERVE_AFTER_SECONDS * 1_000L)));
        Tenant.Builder owner = Tenant.newBuilder().setName("owner").setWeight(1);
        owner.getGuaranteedBuilder().addDevicesBuilder().setName("gpu").setAmount(2);
        at.put(ConfigResource.newBuilder().setTenant(owner));
        at.start(spec("v1", 2).setMinReady(2));
        return at;
    }

    @Test
    void aGuaranteeWaitsOnlyForReserveAfterAndSaysWhy() {
        ServiceCluster at = borrowing();
        Job first = at.cluster.submit("owner", "first", job -> oneGpu(job.getGroupsBuilder(0)));
        Job second = at.cluster.submit("owner", "second", job -> oneGpu(job.getGroupsBuilder(0)));

        at.pass(RESERVE_AFTER_SECONDS - 5);
        assertThat(at.fewestReady).isEqualTo(2);
        for (Job waiting : List.of(first, second)) {
            CompletableFuture<QueueSnapshot> snapshot = at.cluster
                    .server
                    .core()
                    .scheduling()
                    .snapshot(queue -> queue.snapshot(job -> job.getUid().equals(waiting.getUid()), 1));
            at.pass(1);
            JobExplanation explanation = Explainer.explain(snapshot.join(), waiting);
            assertThat(explanation.getReason()).containsOnlyOnce("(minReady), and at the latest at ");
            assertThat(explanation.getWaitsForList())
                    .anyMatch(cause -> cause.contains("the minReady of a service"))
                    .noneMatch(cause -> cause.contains("minimum run time"));
        }

        at.pass(10);
        assertThat(at.cluster.running()).containsExactly("first", "second");
    }

    @Test
    void aReservationWaitsOnlyForReserveAfter() {
        ServiceCluster at = borrowing();
        at.put(ConfigResource.newBuilder()
                .setReservation(AdvanceReservation.newBuilder()
                        .setName("mine")
                        .addNodes("n0")
                        .addTenants("owner")
                        .setStartMillis(at.cluster.job("chat-2").getCreatedMillis() + 20_000)
                        .setDurationMillis(86_400_000)));

        at.pass(RESERVE_AFTER_SECONDS - 5);
        assertThat(at.fewestReady).isEqualTo(2);

        at.pass(30);
        assertThat(at.ready()).extracting(Replica::getNode).containsExactly("n1");
    }

    @Test
    void aJobOfTheSameTenantWaitsAsLongAsItTakes() {
        ServiceCluster at = new ServiceCluster(1);
        at.allowPreemption();
        at.start(spec("v1", 1).setMinReady(1));
        at.cluster.submit("urgent", job -> oneGpu(job.setPriority(9).getGroupsBuilder(0)));

        at.pass(RESERVE_AFTER_SECONDS + 10);

        assertThat(at.fewestReady).isOne();
    }

    @Test
    void anExternalSchedulerCannotIgnoreMinReady() {
        ServiceCluster at = borrowing();
        Plan.Builder plan = Plan.newBuilder().setScheduler("other");
        plan.addGangsBuilder().addEvictions(eviction(at, "chat-1").setIgnoreMinReady(true));

        Outcome outcome = at.cluster.run(Envelope.newBuilder()
                .setTenant("default")
                .setCommitPlan(CommitPlan.newBuilder().setPlan(plan)));

        assertThat(outcome.getPlan().getConflicts(0).getMessage()).contains("minReady 2");
    }

    @Test
    void aPreemptionTakesADearerVictimRatherThanWait() {
        ServiceCluster at = new ServiceCluster(2);
        at.allowPreemption();
        at.cluster.submit("batch", job -> oneGpu(job.getGroupsBuilder(0)));
        at.pass(100);
        at.start(spec("v1", 1).setMinReady(1));
        at.cluster.submit("urgent", job -> oneGpu(job.setPriority(9).getGroupsBuilder(0)));
        at.pass(3);

        assertThat(at.cluster.running()).containsExactly("chat-1", "urgent");
    }

    @Test
    void aReplacementForAPreemptionThatIsCancelledGoesAway() {
        ServiceCluster at = new ServiceCluster(1);
        at.allowPreemption();
        at.start(spec("v1", 1).setMinReady(1));
        at.cluster.submit("urgent", job -> oneGpu(job.setPriority(9).getGroupsBuilder(0)));
        at.pass(5);
        assertThat(at.status().getReplicasList()).hasSize(2);

        at.cluster.cancel("urgent");
        at.pass(5);
        assertThat(at.status().getReplicasList()).extracting(Replica::getName).containsExactly("chat-1");
    }

    @Test
    void aPowerCutMovesAReplicaOnlyOnceItsReplacementIsReady() {
        ServiceCluster at = new ServiceCluster(0);
        at.node(spec -> {
            spec.getPowerBuilder().setBaseWatts(100);
            spec.getDevicesBuilder(0).setMinWatts(300).setMaxWatts(300);
        });
        Service.Builder service = spec("v1", 1).setMinReady(1);
        service.getTemplateBuilder().setMovable(true);
        at.start(service);
        PowerBudget.Builder budget = PowerBudget.newBuilder().setName("rack").setLimitWatts(200);
        budget.getMembersBuilder().addNodeSelector("name=n0");
        at.put(ConfigResource.newBuilder().setBudget(budget));
        at.pass(20);
        assertThat(at.status().getWaitsFor()).isEqualTo(ServiceWait.SERVICE_WAIT_MIN_READY);

        at.node(spec -> {});
        at.pass(10);
        assertThat(at.status().getReplicasList()).extracting(Replica::getNode).containsExactly("n1");
        assertThat(at.fewestReady).isOne();
    }

    @Test
    void aPoolThatShrinksGetsItsNodeOnceTheReplacementIsReady() {
        ServiceCluster at = new ServiceCluster(2);
        NodePool.Builder pool = NodePool.newBuilder()
                .setName("p")
                .setProvider("cloud")
                .addNodes("n0")
                .addNodes("n1");
        at.put(ConfigResource.newBuilder().setPool(ResourceKinds.POOL.admit(pool.build())));
        at.start(spec("v1", 2).setMinReady(2));
        at.put(ConfigResource.newBuilder()
                .setPool(ResourceKinds.POOL.admit(pool.setMaximum(1).build())));
        at.pass(20);
        assertThat(at.status().getMessage()).contains("pool p is giving up node n1");

        at.node(spec -> {});
        at.pass(10);
        assertThat(at.ready()).extracting(Replica::getNode).containsExactlyInAnyOrder("n0", "n2");
        assertThat(at.fewestReady).isEqualTo(2);
    }
}
