package io.surestate.server.subsystem.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.PooledAmount;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.Task;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.RegisterNode;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.statemachine.job.failure.LeaseExpiryPolicy;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FabricPoolTest {
    private static final long GI = 1L << 30;

    private final BatchCluster cluster = new BatchCluster();

    @BeforeEach
    void start() {
        node("inside", "a", true);
        node("no-hook", "a", false);
        node("outside", "b", true);
        assertThat(put(FabricPoolType.FABRIC_POOL_TYPE_MEMORY).hasRejected()).isFalse();
    }

    @AfterEach
    void nothingLeaks() {
        cluster.assertConsistent();
    }

    private void node(String name, String rack, boolean hooks) {
        cluster.node(
                name,
                8,
                spec -> spec.setAttachesPools(hooks)
                        .addDomainsBuilder()
                        .setLevel("rack")
                        .setName(rack));
    }

    private Outcome put(FabricPoolType type) {
        FabricPool.Builder pool =
                FabricPool.newBuilder().setName("cxl").setType(type).setCapacityBytes(100 * GI);
        pool.getMembersBuilder().addDomainBuilder().setLevel("rack").setName("a");
        return cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.FABRIC_POOL.wrap(pool.build()))));
    }

    private Outcome delete() {
        return cluster.run(Envelope.newBuilder()
                .setDeleteResources(DeleteResources.newBuilder()
                        .addResources(
                                ResourceRef.newBuilder().setKind("fabricpool").setName("cxl"))));
    }

    private static Consumer<JobSpec.Builder> pooled(int tasks, long gibibytes) {
        return spec ->
                spec.getGroupsBuilder(0).setCount(tasks).getResourcesBuilder().setPooledMemoryBytes(gibibytes * GI);
    }

    private String reason(String job) {
        return cluster.server
                .core()
                .scheduling()
                .reason(cluster.view(), cluster.job(job))
                .orElseThrow();
    }

    @Test
    void onlyItsNodesDrawOnItAndNeverMoreThanItHas() {
        cluster.submit("first", pooled(3, 30));
        cluster.submit("second", pooled(1, 30));
        assertThat(cluster.tasks("first")).extracting(Task::getNode).containsOnly("inside");
        assertThat(cluster.server.state().node("inside").orElseThrow().allocations())
                .flatExtracting(Allocation::getPooledList)
                .extracting(PooledAmount::getPool)
                .containsExactly("cxl", "cxl", "cxl");
        assertThat(reason("second")).contains("fabricpool cxl: 30Gi (free: 10Gi of 100Gi)");
    }

    @Test
    void anAmountIsFreeOnlyWhenItsTaskIsReportedEnded() {
        cluster.stopsTasks(false);
        cluster.submit("first", pooled(1, 100));
        cluster.submit("second", pooled(1, 1));
        cluster.cancel("first");
        assertThat(cluster.running()).isEmpty();
        assertThat(delete().getRejected().getMessage()).contains("in use by job");
        assertThat(put(FabricPoolType.FABRIC_POOL_TYPE_STORAGE).getRejected().getMessage())
                .contains("in use by job");
        cluster.stopsTasks(true);
        assertThat(cluster.running()).containsExactly("second");
        cluster.succeed("second");
        assertThat(delete().hasRejected()).isFalse();
    }

    @Test
    void aRequestThatNoPoolCanEverMeetIsRefused() {
        Feasibility feasibility = new Feasibility(DefaultScheduler.probing());
        Job storage = cluster.submit(
                "storage",
                spec -> spec.getGroupsBuilder(0).getResourcesBuilder().setPooledStorageBytes(GI));
        assertThat(feasibility.refusal(cluster.server.state(), storage).orElseThrow())
                .hasMessageContaining("in no fabric pool of that type");
        Job huge = cluster.submit("huge", pooled(2, 60));
        assertThat(feasibility.refusal(cluster.server.state(), huge).orElseThrow())
                .hasMessageContaining("fabricpool cxl: 120Gi");
    }

    @Test
    void anExpiredLeaseFreesNothingThatIsAttached() {
        Job job = cluster.submit(
                "spare", pooled(1, 1).andThen(spec -> spec.getGroupsBuilder(0).setSpares(1)));
        assertThat(LeaseExpiryPolicy.effective(job.getSpec())).isEqualTo(LeaseEnd.LEASE_END_KEEP);
        assertThatThrownBy(() -> cluster.submit(
                        "stop", pooled(1, 1).andThen(spec -> spec.setOnLeaseEnd(LeaseEnd.LEASE_END_STOP))))
                .hasMessageContaining("onLeaseEnd");
    }

    @Test
    void aRebootFreesNothingThatMayBeAttached() {
        Consumer<JobSpec.Builder> inside = spec -> spec.getGroupsBuilder(0).addNodeSelector("name=inside");
        cluster.submit("pooled", pooled(1, 1));
        cluster.submit("plain", inside);
        Node before = cluster.server.node("inside");
        // No agent answers until the node is lost.
        cluster.server.advance(3 * LoneServer.LEASE_MILLIS);

        Outcome registered = cluster.run(Envelope.newBuilder()
                .setRegisterNode(RegisterNode.newBuilder()
                        .setHello(LoneServer.hello("inside", "j", 8).toBuilder()
                                .setBootId("next")
                                .setSpec(before.getSpec()))));

        assertThat(registered.getRejected().getMessage()).isEmpty();
        assertThat(cluster.job("plain").getStatus().getNodeLosses()).isOne();
        assertThat(cluster.job("pooled").getStatus().getNodeLosses()).isZero();
        assertThat(delete().getRejected().getMessage()).contains("in use by job");
    }
}
