package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.log.v1.Envelope;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An elastic gang has grown from rack a to rack b, and then in rack a again. */
class ElasticDomainsTest {
    private final TestCluster cluster = new TestCluster();

    @BeforeEach
    void grow() {
        Job.Builder gang = job("t", "gang", 6, 1, 0);
        gang.getSpecBuilder()
                .getGroupsBuilder(0)
                .setMinCount(2)
                .getTopologyBuilder()
                .setSliceTasks(2)
                .setSliceLevel("rack");
        cluster.submit(gang);
        List.of("a0", "a1", "b0", "b1", "a2", "a3").forEach(this::addNode);
        assertThat(cluster.nodesOf("gang").subList(2, 4)).containsOnly("b0", "b1");
    }

    private void addNode(String name) {
        NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(1L << 30);
        spec.addNumaBuilder().addCoreIds(0);
        spec.addDomainsBuilder().setLevel("rack").setName(name.substring(0, 1));
        spec.addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU).setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
        cluster.cluster.register(name, spec.build());
        cluster.pass(MINUTE);
    }

    @Test
    void preemptionForAReplicaLeavesItInOneRack() {
        cluster.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
        Job.Builder urgent = job("t", "urgent", 2, 1, 0);
        urgent.getSpecBuilder().setPriority(1);
        urgent.getReplicaOfBuilder().setService("chat");
        cluster.run(urgent);
        cluster.pass(MINUTE);
        assertThat(cluster.nodesOf("gang")).containsOnly("a0", "a1", "a2", "a3");
    }

    @Test
    void aSliceBehindAGapGetsItsLostTaskBack() {
        Envelope.Builder resize = Envelope.newBuilder();
        resize.getResizeJobBuilder().setTenant("t").setJob("gang").setCount(4).setFewestDomains(true);
        cluster.cluster.apply(resize);
        cluster.cluster.stop(cluster.live("gang").getUid());
        cluster.cluster.fence("a3", "broken");
        addNode("a4");
        assertThat(cluster.nodesOf("gang")).containsOnly("a0", "a1", "a2", "a4");
    }
}
