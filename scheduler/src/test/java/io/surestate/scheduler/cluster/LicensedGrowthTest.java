package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import org.junit.jupiter.api.Test;

class LicensedGrowthTest extends RackFixture {
    @Test
    void aGangWithoutFurtherLicensesWhoseNodeIsCordonedDoesNotStopTheScheduler() {
        racks("22");
        Envelope.Builder licenses = Envelope.newBuilder();
        licenses.getPutResourcesBuilder()
                .addResourcesBuilder()
                .getConsumableBuilder()
                .setName("solver")
                .setTotal(1);
        cluster.cluster.apply(licenses);
        Job.Builder job = gang(2);
        group(job).setMinCount(1).getTopologyBuilder().setWithin("rack");
        group(job)
                .getResourcesBuilder()
                .addCountablesBuilder()
                .setName("solver")
                .setAmount(1);
        cluster.run(job);

        cluster.cluster.apply(Envelope.newBuilder()
                .setCordonNode(
                        CordonNode.newBuilder().setNode(cluster.nodesOf("gang").get(0))));
        TestCluster newLeader = new TestCluster(cluster.cluster);
        newLeader.run(TestCluster.job("t", "other", 1, 1, 0));

        assertThat(newLeader.runningNames()).contains("gang", "other");
    }
}
