package io.surestate.server.subsystem.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.Region;
import io.surestate.api.v1.ResourceRef;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.cluster.reason.GateReason;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.resource.ResourceKinds;
import org.junit.jupiter.api.Test;

/** Deletes pools and regions that jobs name. */
class ObjectsInUseTest {
    private BatchCluster cluster = new BatchCluster();

    private void put(ConfigResource.Builder resource) {
        Outcome outcome = cluster.run(
                Envelope.newBuilder().setPutResources(PutResources.newBuilder().addResources(resource)));
        assertThat(outcome.getRejected().getMessage()).isEmpty();
    }

    private void putRegions() {
        put(ConfigResource.newBuilder()
                .setRegion(Region.newBuilder().setName("east").setLocal(true)));
        put(ConfigResource.newBuilder().setRegion(Region.newBuilder().setName("west")));
    }

    private String delete(String kind, String name) {
        return cluster.run(Envelope.newBuilder()
                        .setDeleteResources(DeleteResources.newBuilder()
                                .addResources(
                                        ResourceRef.newBuilder().setKind(kind).setName(name))))
                .getRejected()
                .getMessage();
    }

    @Test
    void aPoolStaysWhileJobsWaitForIt() {
        put(ConfigResource.newBuilder()
                .setPool(NodePool.newBuilder().setName("gpu").addNodes("n1")));
        cluster.submit("train", spec -> spec.addPools("gpu"));
        cluster.submit("sweep", spec -> spec.addPools("gpu").getArrayBuilder().setIndices("0-9"));
        cluster.submit("other", spec -> {});

        assertThat(delete("pool", "gpu")).contains("2 waiting jobs: train, sweep (");
        cluster.cancel("train");
        cluster.cancel("sweep");
        assertThat(delete("pool", "gpu")).isEmpty();
    }

    @Test
    void aPoolWhoseJobsRunIsDeletedWithAWarning() {
        put(ConfigResource.newBuilder()
                .setPool(NodePool.newBuilder().setName("gpu").addNodes("n1")));
        cluster.node("n1", 2).submit("train", spec -> spec.addPools("gpu"));

        assertThat(delete("pool", "gpu")).isEmpty();
        assertThat(ResourceKinds.named("pool")
                        .orElseThrow()
                        .deletionWarning(cluster.view().state(), "gpu")
                        .orElseThrow())
                .contains("(train)");
        assertThat(cluster.running()).containsExactly("train");
    }

    @Test
    void theWarningForAConsumableNamesTheJobsThatNeedIt() {
        cluster.submit(
                "licensed",
                spec -> spec.getGroupsBuilder(0)
                        .getResourcesBuilder()
                        .addCountablesBuilder()
                        .setName("lic")
                        .setAmount(1));
        cluster.submit("other", spec -> {});

        assertThat(ResourceKinds.named("consumable")
                        .orElseThrow()
                        .deletionWarning(cluster.view().state(), "lic")
                        .orElseThrow())
                .startsWith("consumable lic has 1 live job (licensed)");
    }

    @Test
    void aRegionStaysWhileJobsWaitForItOrForAnyOfWhichItIsTheLast() {
        putRegions();
        cluster.submit("far", spec -> spec.addRegions("west"));
        cluster.submit("anywhere", spec -> spec.addRegions("any"));

        assertThat(delete("region", "west")).contains("1 waiting job: far (");
        cluster.cancel("far");
        assertThat(delete("region", "west")).isEmpty();
        assertThat(delete("region", "east")).contains("1 waiting job: anywhere (");
    }

    @Test
    void belowTheLevelTheRegionIsDeletedAndTheJobSaysSo() {
        cluster = new BatchCluster(FeatureLevels.DELETION_GUARDS - 1);
        putRegions();
        cluster.submit("far", spec -> spec.addRegions("west"));

        assertThat(delete("region", "west")).isEmpty();
        assertThat(GateReason.of(cluster.view().state(), cluster.job("far")))
                .contains("a region that takes it; region west was deleted");
    }
}
