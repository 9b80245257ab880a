package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Task;
import io.surestate.scheduler.estimate.Explainer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slices of nodes, and NVLink domains that run out of IMEX channels. */
class SupernodesTest {
    private final TestCluster cluster = new TestCluster();

    private void nodes(String domain, int channels, String... names) {
        NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(64L << 30).setImexChannels(channels);
        spec.addNumaBuilder().addCoreIds(0);
        spec.addDomainsBuilder().setLevel("nvlink").setName(domain);
        IntStream.range(0, 8)
                .forEach(ordinal -> spec.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        List.of(names).forEach(name -> cluster.cluster.register(name, spec.build()));
    }

    private static Job.Builder segments(String name, int nodes, int size, int tasksPerNode) {
        Job.Builder job = job("t", name, nodes * tasksPerNode, 1, HOUR);
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .getTopologyBuilder()
                .setSpread("node")
                .setMaxPerDomain(tasksPerNode)
                .setSliceTasks(size * tasksPerNode)
                .setSliceLevel("nvlink");
        return job;
    }

    private static Job.Builder sharing(Job.Builder job) {
        job.getSpecBuilder().setImexChannel("shared").getTopologyBuilder().setWithin("nvlink");
        return job;
    }

    private List<String> nodesByRank(String name) {
        return cluster.state().job(cluster.live(name).getUid()).orElseThrow().tasks().stream()
                .map(Task::getNode)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void smallTasksStillTakeANodeEachAndConsecutiveNodesShareADomain(int tasksPerNode) {
        nodes("a", 8, "n1", "n3", "n5");
        nodes("b", 8, "n2", "n4");
        nodes("c", 8, "n0");
        cluster.run(segments("job", 4, 2, tasksPerNode));

        List<String> nodes = nodesByRank("job").stream().distinct().toList();
        assertThat(nodes).hasSize(4).endsWith("n2", "n4");
        assertThat(nodes.subList(0, 2)).isSubsetOf("n1", "n3", "n5");
    }

    @Test
    void aSegmentWaitsForEnoughNodesOfOneDomain() {
        nodes("a", 8, "n1", "n2", "n3");
        nodes("b", 8, "n4");
        cluster.run(segments("job", 4, 2, 1));

        assertThat(cluster.reason("job")).contains("1 of 2 slices of 2 tasks fit, each in one nvlink");
    }

    @Test
    void aJobWithoutAChannelWaitsForOneAndBlocksNobody() {
        nodes("a", 2, "n1", "n2");
        cluster.submit(sharing(job("t", "holder", 2, 1, HOUR)));
        cluster.run(job("t", "waits", 2, 1, HOUR));
        cluster.run(sharing(job("t", "single", 1, 8, HOUR)));
        cluster.run(job("t", "wide", 2, 8, HOUR));

        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("holder", "single");
        assertThat(cluster.waitReason("waits")).isEqualTo("IMEX_CHANNEL a");
        assertThat(cluster.reason("waits")).contains("other jobs hold all IMEX channels of NVLink domain a");
        assertThat(cluster.waitReason("wide")).isEqualTo("RESOURCES");
        assertThat(Explainer.explain(cluster.snapshot("waits"), cluster.live("waits"))
                        .getBindingConstraint())
                .isEqualTo("imexChannel");

        cluster.pass(HOUR + 1);
        assertThat(cluster.runningNames()).contains("waits");
    }

    @Test
    void theCliquesOfOneClusterRunOutOfChannelsTogether() {
        String rack = "00000000-0000-0000-0000-00000000000a.";
        nodes(rack + 1, 2, "n1");
        cluster.run(job("t", "holder", 2, 4, HOUR));
        nodes(rack + 2, 2, "n2");
        cluster.run(job("t", "waits", 2, 1, HOUR));

        assertThat(cluster.waitReason("waits")).isEqualTo("IMEX_CHANNEL " + rack + 2);
    }

    @Test
    void aJobWithOneGpuTaskWaitsForAChannelToo() {
        nodes("a", 2, "n1");
        cluster.submit(job("t", "first", 1, 1, HOUR));
        cluster.run(job("t", "second", 1, 1, 2 * HOUR));

        assertThat(cluster.waitReason("second")).isEqualTo("IMEX_CHANNEL a");
    }

    @Test
    void aJobTakesADomainThatHasAChannel() {
        nodes("a", 2, "n1");
        cluster.run(job("t", "holder", 2, 1, HOUR));
        nodes("b", 2, "n2");
        cluster.run(job("t", "next", 2, 1, HOUR));

        assertThat(nodesByRank("next")).containsExactly("n2", "n2");
    }

    @Test
    void nobodyIsPreemptedForAJobThatWouldGetNoChannel() {
        nodes("a", 3, "n1");
        cluster.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
        cluster.run(job("other", "holder", 2, 1, HOUR));
        cluster.run(job("t", "low", 1, 6, HOUR));
        Job.Builder urgent = job("t", "urgent", 2, 1, HOUR);
        urgent.getSpecBuilder().setPriority(10);
        cluster.run(urgent);

        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("holder", "low");
    }

    @Test
    void aGangGrowsOnlyWhereItsChannelWorks() {
        nodes("a", 2, "n1");
        Job.Builder elastic = job("t", "elastic", 2, 8, HOUR);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1);
        cluster.run(elastic);
        nodes("a", 0, "n0-old-agent");
        nodes("a", 2, "n2");
        cluster.settle();

        assertThat(nodesByRank("elastic")).containsExactly("n1", "n2");
    }
}
