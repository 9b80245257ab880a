package io.surestate.scheduler.cluster;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Racks a, b and so on of eight nodes with four GPUs. A result has one letter for each rank. */
abstract class RackFixture {
    TestCluster cluster = new TestCluster();

    static NodeSpec spec(char rack, int slot) {
        NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes((64L << 30) - 4096L * slot * rack);
        spec.addNumaBuilder().addAllCoreIds(List.of(0, 1, 2, 3));
        spec.addDomainsBuilder().setLevel("rack").setName("" + rack);
        IntStream.range(0, 4)
                .forEach(ordinal -> spec.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        return spec.build();
    }

    /** Creates a rack for each number, with so many free nodes. The others have a job each, which is named like its node. */
    void racks(String free) {
        for (int slot = 0; slot < 8; slot++) {
            for (char rack = 'a'; rack < 'a' + free.length(); rack++) {
                cluster.cluster.register(rack + "" + slot, spec(rack, slot));
                if (slot >= free.charAt(rack - 'a') - '0') {
                    occupy(rack + "" + slot, 4, 0);
                }
            }
        }
    }

    void occupy(String node, int gpus, long limit) {
        Job.Builder job = TestCluster.job("t", node, 1, gpus, limit);
        group(job).addNodeSelector("name=" + node);
        cluster.run(job);
        cluster.pass(1);
    }

    void guarantee(String tenant, int gpus) {
        cluster.tenant(tenant, update -> update.setGuaranteed(TestCluster.devices("gpu", gpus)));
    }

    void finish(String... names) {
        Stream.of(names)
                .forEach(name -> cluster.cluster.finish(cluster.live(name).getUid()));
        cluster.settle();
    }

    static TaskGroup.Builder group(Job.Builder job) {
        return job.getSpecBuilder().getGroupsBuilder(0);
    }

    static Job.Builder gang(int nodes) {
        return TestCluster.job("t", "gang", nodes, 4, 0);
    }

    static Job.Builder elastic(int least, Job.Builder job) {
        group(job).setMinCount(least);
        return job;
    }

    static Job.Builder sliced(Job.Builder job, int slice) {
        group(job).getTopologyBuilder().setSliceTasks(slice).setSliceLevel("rack");
        return job;
    }

    static String letters(Stream<String> nodes) {
        return nodes.map(node -> node.substring(0, 1)).collect(Collectors.joining());
    }

    String where(String name) {
        return letters(cluster.nodesOf(name).stream());
    }

    String run(Job.Builder job) {
        cluster.run(job);
        return where(job.getName());
    }
}
