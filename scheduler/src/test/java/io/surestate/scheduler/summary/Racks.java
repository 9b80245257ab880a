package io.surestate.scheduler.summary;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.job;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Builds clusters whose nodes are named by their rack, as {@code a0} is, and have four GPUs. */
final class Racks {
    private Racks() {}

    static TestCluster of(int nodesEach, String... racks) {
        TestCluster cluster = new TestCluster();
        for (String rack : racks) {
            IntStream.range(0, nodesEach).forEach(node -> cluster.cluster.register(rack + node, node(rack, 4)));
        }
        return cluster;
    }

    static NodeSpec node(String rack, int gpus) {
        NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(1L << 30);
        spec.addNumaBuilder().addAllCoreIds(List.of(0, 1, 2, 3));
        spec.addDomainsBuilder().setLevel("hall").setName("h");
        spec.addDomainsBuilder().setLevel("rack").setName(rack);
        spec.addLabelsBuilder().setKey("in").setValue(rack);
        spec.getPowerBuilder().setBaseWatts(1);
        IntStream.range(0, gpus)
                .forEach(ordinal -> spec.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setMaxWatts(100)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        return spec.build();
    }

    /** Returns a node that is only in a discovered NVLink domain. */
    static NodeSpec.Builder tray(int rack) {
        NodeSpec.Builder spec = node("none", 4).toBuilder().clearDomains();
        spec.addDomainsBuilder().setLevel("nvlink").setName("00000000-0000-0000-0000-%012d.32766".formatted(rack));
        return spec;
    }

    static void drain(TestCluster cluster, String reason, String... nodes) {
        for (String node : nodes) {
            cluster.cluster.apply(Envelope.newBuilder()
                    .setCordonNode(
                            CordonNode.newBuilder().setNode(node).setDrain(true).setReason(reason)));
        }
    }

    /** Returns a job of an hour. */
    static Job.Builder gang(String name, int tasks, int gpus, Consumer<TaskGroup.Builder> fields) {
        Job.Builder job = job("t", name, tasks, gpus, HOUR);
        fields.accept(job.getSpecBuilder().getGroupsBuilder(0));
        return job;
    }

    static void occupy(TestCluster cluster, int gpus, String... nodes) {
        for (String node : nodes) {
            cluster.run(gang("on-" + node, 1, gpus, group -> group.addNodeSelector("name=" + node)));
        }
    }

    static void reserve(TestCluster cluster, String node, long start) {
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("of-" + node)
                .addNodes(node)
                .setStartMillis(start)
                .setDurationMillis(HOUR));
    }

    static void cordon(TestCluster cluster, String node) {
        cluster.cluster.apply(
                Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode(node)));
    }
}
