package io.surestate.scheduler.gang;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ResizeJob;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** The GPUs of a gang are of one vendor, and on few nodes. */
class CloseGpusTest {
    private static final String SEED = "20270108";
    private static final List<String> VENDORS = List.of("AMD", "NVIDIA", "Other");

    private TestCluster cluster = new TestCluster();

    private void node(String name, String vendor, int gpus, String rack) {
        NodeSpec.Builder spec = NodeSpec.newBuilder()
                .setMemoryBytes(64L << 30)
                .addNuma(NumaNode.newBuilder()
                        .addAllCoreIds(IntStream.range(0, 16).boxed().toList()));
        if (!rack.isEmpty()) {
            spec.addDomainsBuilder().setLevel("rack").setName(rack);
        }
        IntStream.range(0, gpus)
                .forEach(ordinal -> spec.addDevicesBuilder()
                        .setOrdinal(ordinal)
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setVendor(vendor)
                        .setModel(vendor + "-1")
                        .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        cluster.cluster.register(name, spec.build());
    }

    private void oneOfEachVendor() {
        node("amd", "AMD", 4, "");
        node("nvidia", "NVIDIA", 4, "");
    }

    private static TaskGroup.Builder group(Job.Builder job) {
        return job.getSpecBuilder().getGroupsBuilder(0);
    }

    private static DeviceRequest.Builder gpus(TaskGroup.Builder group) {
        return group.getResourcesBuilder().getDevicesBuilder(0);
    }

    private static TaskGroup.Builder secondGroup(Job.Builder job) {
        return job.getSpecBuilder()
                .addGroupsBuilder()
                .mergeFrom(job.getSpec().getGroups(0))
                .setName("second");
    }

    private void occupy(String node, int gpus) {
        Job.Builder job = job("other", "on-" + node, 1, gpus, 0);
        group(job).addNodeSelector("name=" + node);
        cluster.run(job);
    }

    @Example
    void aGangTakesTheVendorThatHoldsItWhole() {
        oneOfEachVendor();
        occupy("nvidia", 2);
        Job.Builder pair = job("t", "pair", 1, 2, 0);
        secondGroup(pair);
        cluster.run(pair);
        assertThat(cluster.nodesOf("pair")).containsExactly("amd", "amd");
    }

    @Example
    void aGangThatOnlyTwoVendorsHoldSaysWhyItWaits() {
        oneOfEachVendor();
        node("nvidia-2", "NVIDIA", 4, "");
        occupy("nvidia-2", 4);
        cluster.run(job("t", "wide", 2, 4, 0));
        assertThat(cluster.reason("wide"))
                .startsWith(
                        "its GPUs must be of one vendor, unless its topology has mixedVendors; with AMD, group g: 1 of 2 tasks fit")
                .contains("; with NVIDIA, group g: 1 of 2 tasks fit");
        assertThat(cluster.waitReason("wide")).isEqualTo("RESOURCES");
    }

    @Example
    void theAdviceForAVendorNamesNoNodeOfAnother() {
        oneOfEachVendor();
        node("other", "Other", 2, "");
        Job.Builder wide = job("t", "wide", 2, 4, 0);
        group(wide).addNodeSelector("name!=other");
        cluster.run(wide);
        assertThat(cluster.reason("wide"))
                .contains("with AMD, group g: 1 of 2 tasks fit; the next would start with 4 devices more on amd;")
                .endsWith("with Other, group g: 0 of 2 tasks fit; no further node that it may use is ready");
    }

    @Example
    void aJobWithVendorsTakesWhicheverOfThoseIsFree() {
        oneOfEachVendor();
        node("other", "Other", 4, "");
        for (String name : List.of("a", "b", "c")) {
            Job.Builder job = job("t", name, 1, 4, 0);
            List.of("nvidia", "AMD")
                    .forEach(vendor -> group(job).addVendorsBuilder().setName(vendor));
            group(job).getTopologyBuilder().setMixedVendors(name.equals("c"));
            cluster.run(job);
        }

        assertThat(List.of(cluster.nodesOf("a"), cluster.nodesOf("b")))
                .containsExactlyInAnyOrder(List.of("amd"), List.of("nvidia"));
        assertThat(cluster.reason("c")).startsWith("its GPUs must be of one of its vendors; with AMD");
    }

    @Example
    void aJobWaitsOnAClusterWithoutItsVendors() {
        node("amd", "AMD", 4, "");
        Job.Builder job = job("t", "cuda", 1, 1, 0);
        group(job).addVendorsBuilder().setName("NVIDIA");
        cluster.run(job);

        assertThat(cluster.runningNames()).isEmpty();
        assertThat(cluster.reason("cuda")).contains("NVIDIA");
    }

    @Example
    void aJobCanAllowSeveralVendors() {
        oneOfEachVendor();
        Job.Builder mixed = job("t", "mixed", 2, 4, 0);
        mixed.getSpecBuilder().getTopologyBuilder().setMixedVendors(true);
        cluster.run(mixed);
        assertThat(cluster.nodesOf("mixed")).containsExactlyInAnyOrder("amd", "nvidia");
    }

    @Example
    void aGroupIsBoundToOneVendorUnlessItOrItsJobAllowsSeveral() {
        oneOfEachVendor();
        Job.Builder job = job("t", "mixed", 2, 3, 0);
        gpus(secondGroup(job).setCount(1)).setCount(1);
        job.getSpecBuilder().getGroupsBuilder(1).getTopologyBuilder().setMixedVendors(true);
        cluster.run(job);
        assertThat(cluster.runningNames()).isEmpty();

        group(job).getTopologyBuilder().setMixedVendors(true);
        job.getSpecBuilder().getGroupsBuilder(1).clearTopology();
        cluster.run(job.setName("allowed"));
        assertThat(cluster.nodesOf("allowed")).contains("amd", "nvidia");
    }

    @Example
    void groupsThatNameModelsOfTwoVendorsGetThem() {
        oneOfEachVendor();
        Job.Builder mixed = job("t", "mixed", 1, 4, 0);
        gpus(secondGroup(mixed)).setModel("AMD-1");
        gpus(group(mixed)).setVendor("NVIDIA");
        cluster.run(mixed);
        assertThat(cluster.nodesOf("mixed")).containsExactlyInAnyOrder("amd", "nvidia");
    }

    @Example
    void anElasticGangGrowsOnlyOnItsVendor() {
        oneOfEachVendor();
        Job.Builder elastic = job("t", "elastic", 3, 4, 0);
        group(elastic).setMinCount(1);
        node("nvidia-2", "NVIDIA", 4, "");
        cluster.run(elastic);
        cluster.pass(HOUR);
        assertThat(cluster.nodesOf("elastic")).containsExactlyInAnyOrder("nvidia", "nvidia-2");

        node("nvidia-3", "NVIDIA", 4, "");
        cluster.pass(HOUR);
        assertThat(cluster.nodesOf("elastic")).hasSize(3);
    }

    /** Gangs start, grow, get spares, preempt and replace lost nodes. */
    @Property(tries = 20, seed = SEED)
    void noGangEverHasTwoVendors(@ForAll long seed) {
        Random random = new Random(seed);
        cluster = new TestCluster();
        cluster.tenant("owner", tenant -> tenant.setGuaranteed(TestCluster.devices("gpu", 12)));
        boolean racks = random.nextBoolean();
        for (int node = 0; node < 10; node++) {
            node("n" + node, VENDORS.get(random.nextInt(3)), 4, racks ? "r" + random.nextInt(2) : "");
        }
        cluster.cluster.onChange(_ -> assertThat(vendorsByJob().values()).allMatch(vendors -> vendors.size() == 1));
        for (int step = 0; step < 30; step++) {
            int count = 1 + random.nextInt(4);
            Job.Builder job =
                    job(random.nextInt(4) == 0 ? "owner" : "t", "j" + step, count, 1 << random.nextInt(3), 2 * HOUR);
            job.getSpecBuilder().getRetryBuilder().setMaxAttempts(5);
            switch (random.nextInt(4)) {
                case 0 -> group(job).setMinCount(1);
                case 1 -> group(job).setSpares(1);
                case 2 -> secondGroup(job).setCount(1);
                default -> {}
            }
            cluster.submit(job, random.nextLong(MINUTE / 10, 6 * MINUTE));
            if (step % 10 == 9) {
                cluster.cluster.fence("n" + step / 10, "lost");
                cluster.running().forEach(running -> cluster.cluster.stop(running.getUid()));
            }
            cluster.pass(MINUTE / 2);
        }
    }

    private Map<String, Set<String>> vendorsByJob() {
        Map<String, Set<String>> vendors = new TreeMap<>();
        for (NodeEntry entry : cluster.state().nodes()) {
            for (Allocation held : entry.allocations()) {
                vendors.computeIfAbsent(
                                held.getTask().getJobUid() + " "
                                        + held.getTask().getAttempt(),
                                _ -> new TreeSet<>())
                        .add(entry.node().getSpec().getDevices(0).getVendor());
            }
        }
        return vendors;
    }

    @Property(tries = 100, seed = SEED)
    void ranksGetTheFewestNodes(@ForAll long seed) {
        Random random = new Random(seed);
        cluster = new TestCluster();
        List<Integer> free = new ArrayList<>();
        for (int node = 0; node < 6; node++) {
            int gpus = 4 << random.nextInt(2);
            int taken = random.nextInt(gpus);
            node("n" + node, "NVIDIA", gpus, "");
            if (taken > 0) {
                occupy("n" + node, taken);
            }
            free.add(gpus - taken);
        }
        int ranks = 1 + random.nextInt(free.stream().mapToInt(Integer::intValue).sum());
        free.sort(Comparator.reverseOrder());
        int fewest = 0;
        for (int rest = ranks; rest > 0; fewest++) {
            rest -= free.get(fewest);
        }

        cluster.run(job("t", "ranks", ranks, 1, 0));
        assertThat(Set.copyOf(cluster.nodesOf("ranks"))).hasSize(fewest);
    }

    @Example
    void ranksTakeTheRackInWhichOneNodeHoldsThem() {
        node("a", "NVIDIA", 4, "r0");
        node("b", "NVIDIA", 4, "r0");
        node("c", "NVIDIA", 4, "r1");
        occupy("a", 1);
        occupy("b", 3);
        cluster.run(job("t", "ranks", 4, 1, 0));
        assertThat(cluster.nodesOf("ranks")).containsOnly("c");
    }

    @Example
    void aGangGrowsOnItsOwnNodeBeforeATighterOne() {
        node("a", "NVIDIA", 8, "");
        Job.Builder ranks = job("t", "ranks", 4, 1, 0);
        group(ranks).setMinCount(1).setTargetCount(2);
        cluster.run(ranks);
        node("b", "NVIDIA", 4, "");
        occupy("b", 2);

        cluster.cluster.apply(Envelope.newBuilder()
                .setResizeJob(ResizeJob.newBuilder()
                        .setTenant("t")
                        .setJob("ranks")
                        .setGroup("g")
                        .setCount(4)));
        cluster.pass(MINUTE);

        assertThat(cluster.nodesOf("ranks")).hasSize(4).containsOnly("a");
    }

    @Example
    void aGangCanRequireOneNode() {
        node("a", "NVIDIA", 4, "");
        node("b", "NVIDIA", 4, "");
        occupy("a", 1);
        occupy("b", 3);
        Job.Builder required = job("t", "required", 4, 1, 0);
        group(required).getTopologyBuilder().setPack("node").setRequired(true);
        cluster.run(required);
        assertThat(cluster.reason("required")).contains("3 of 4 tasks fit in one node, the best being a");

        Job.Builder preferred = job("t", "preferred", 4, 1, HOUR);
        group(preferred).getTopologyBuilder().setPack("node");
        cluster.run(preferred);
        assertThat(cluster.nodesOf("preferred")).containsOnly("a", "b");

        cluster.cluster.finish(cluster.live("on-a").getUid());
        cluster.pass(HOUR);
        assertThat(cluster.nodesOf("required")).hasSize(4).containsOnly("a");
    }

    @Example
    void tasksWithoutDevicesCanPreferOneNode() {
        node("a", "NVIDIA", 4, "");
        node("b", "NVIDIA", 4, "");
        Job.Builder first = job("t", "first", 1, 0, 0);
        group(first).getResourcesBuilder().setCpuMillicores(12_000);
        cluster.run(first);
        Job.Builder packed = job("t", "packed", 4, 0, 0);
        group(packed).getResourcesBuilder().setCpuMillicores(4_000);
        packed.getSpecBuilder().getTopologyBuilder().setPack("node");
        cluster.run(packed);
        assertThat(Set.copyOf(cluster.nodesOf("packed"))).hasSize(1);
    }
}
