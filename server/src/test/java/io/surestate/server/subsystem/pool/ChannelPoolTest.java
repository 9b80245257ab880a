package io.surestate.server.subsystem.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodeSpec;
import org.junit.jupiter.api.Test;

/** A pool starts nodes for jobs that name an IMEX channel. Each node holds one job. */
class ChannelPoolTest extends PoolFixture {
    private static void tray(NodeSpec.Builder spec, String domain) {
        spec.setImexChannels(8).addDomainsBuilder().setLevel("nvlink").setName(domain);
        spec.addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU).setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
    }

    private static void member(JobSpec.Builder spec) {
        spec.setImexChannel("kv")
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(1);
    }

    private void rack() {
        hardware = (node, spec) -> tray(spec, "pooled");
        pool(pool -> {
            pool.getTemplateBuilder().addDomainsBuilder().setLevel("nvlink").setName("pooled");
            pool.getTemplateBuilder().setGpus(1);
        });
    }

    @Test
    void itStartsNodesOfTheChannelsDomainAlsoAfterTheyHaveStopped() {
        rack();
        for (String round : new String[] {"new", "again"}) {
            cluster.submit("prefill-" + round, ChannelPoolTest::member);
            cluster.submit("decode-" + round, ChannelPoolTest::member);
            pass(20);
            assertThat(cluster.running()).hasSize(2);
            cluster.running().forEach(cluster::succeed);
            pass(IDLE_SECONDS + 30);
            assertThat(provider.running).isEmpty();
        }
    }

    @Test
    void itStartsNoNodeOfAnotherDomain() {
        rack();
        cluster.submit("learns", ChannelPoolTest::member);
        pass(20);
        cluster.succeed("learns");
        pass(IDLE_SECONDS + 30);
        cluster.node("fixed", CORES, spec -> tray(spec, "fixed"));
        cluster.submit("prefill", ChannelPoolTest::member);
        pass(2);

        cluster.submit("decode", ChannelPoolTest::member);
        pass(20);

        assertThat(cluster.running()).containsExactly("prefill");
        assertThat(provider.running).isEmpty();
    }
}
