package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.TypeRules;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ResizeJob;
import io.surestate.log.v1.SetRules;
import io.surestate.scheduler.virtual.BuiltinPlacer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the rule {@code bandwidth} on each path that takes nodes. */
class BandwidthTest extends RackFixture {
    private static final long GIGABIT = 1_000_000_000L;

    /** Creates a rack for each word, and a node for each digit, which is its bandwidth in units of 100 Gbit/s. */
    private void fabric(String racks, Consumer<NodeSpec.Builder> more) {
        char rack = 'a';
        for (String nodes : racks.split(" ", -1)) {
            for (int slot = 0; slot < nodes.length(); slot++) {
                NodeSpec.Builder spec = spec(rack, slot).toBuilder();
                for (int nic = 0; nic < nodes.charAt(slot) - '0'; nic++) {
                    spec.addNicsBuilder().setName("ib" + nic).setBitsPerSecond(100 * GIGABIT);
                }
                more.accept(spec);
                cluster.cluster.register(rack + "" + slot, spec.build());
            }
            rack++;
        }
    }

    private void fabric(String racks) {
        fabric(racks, spec -> {});
    }

    private static Job.Builder typed(String type, Job.Builder job) {
        job.getSpecBuilder().setType(JobType.valueOf("JOB_TYPE_" + type));
        return job;
    }

    private static Job.Builder training(int nodes) {
        return typed("AI_TRAINING", gang(nodes));
    }

    private String nodes(Job.Builder job) {
        cluster.run(job);
        return String.join(" ", cluster.nodesOf(job.getName()));
    }

    private void set(JobType type, int weight) {
        cluster.cluster.apply(Envelope.newBuilder()
                .setSetRules(SetRules.newBuilder()
                        .setRules(TypeRules.newBuilder()
                                .setType(type)
                                .addWeights(RuleWeight.newBuilder()
                                        .setRule("bandwidth")
                                        .setWeight(weight)))));
    }

    @ParameterizedTest
    @CsvSource({
        "AI_TRAINING, 22 8888, 2, b0 b1",
        "AI_TRAINING, 22 4848, 1, b1",
        "AI_TRAINING, 2828, 2, a1 a3",
        "AI_TRAINING, 88 88 222, 3, c0 c1 c2",
        "AI_TRAINING, 888 1888 4444, 4, c0 c1 c2 c3",
        "AI_TRAINING, 44 88 22 88, 4, b0 b1 d0 d1",
        "AI_TRAINING, 8222 8888, 5, a0 b0 b1 b2 b3",
        "BATCH, 88 2222, 2, b0 b1",
        "BATCH, 88 4242, 1, b1",
        "BATCH, 22 22 888, 3, c0 c1 c2",
        "HPC, 88 2222, 2, a0 a1",
        "HPC, 22 8888, 2, a0 a1"
    })
    void closenessComesFirstThenTheSlowestNodeThenTheFit(String type, String racks, int tasks, String expected) {
        fabric(racks, spec -> spec.setMemoryBytes(64L << 30));
        assertThat(nodes(typed(type, gang(tasks)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"AI_TRAINING, a1 a3", "BATCH, a2 a4"})
    void itHoldsWithoutDomains(String type, String expected) {
        fabric("48282", NodeSpec.Builder::clearDomains);
        assertThat(nodes(typed(type, gang(2)))).isEqualTo(expected);
    }

    @Test
    void itHoldsAcrossHallsAndForSlices() {
        fabric("22 22 88 88", spec -> {
            String hall = spec.getDomains(0).getName().compareTo("c") < 0 ? "east" : "west";
            spec.addDomainsBuilder(0).setLevel("hall").setName(hall);
        });
        assertThat(run(sliced(training(4), 2))).isEqualTo("ccdd");
    }

    @Test
    void anOperatorCanTurnItOffAndOnForBatchWork() {
        fabric("44 222 888");
        set(JobType.JOB_TYPE_AI_TRAINING, 0);
        assertThat(run(training(2))).isEqualTo("aa");
        finish("gang");
        assertThat(run(typed("BATCH", gang(2).setName("indifferent")))).isEqualTo("aa");
        set(JobType.JOB_TYPE_BATCH, 1);
        assertThat(run(typed("BATCH", gang(2).setName("fast")))).isEqualTo("cc");
    }

    @ParameterizedTest
    @ValueSource(strings = {"AI_TRAINING", "BATCH"})
    void nobodyWaitsForBetterNodes(String type) {
        fabric("28");
        assertThat(nodes(typed(type, gang(1)))).isNotEmpty();
        assertThat(nodes(typed(type, gang(1).setName("second")))).isNotEmpty();
    }

    @Test
    void aSlowPortCountsUntilItRecovers() {
        fabric("88 888");
        cluster.conditions("a1", "rdma-rate");
        assertThat(run(training(2))).isEqualTo("bb");
        finish("gang");
        cluster.conditions("a1");
        assertThat(run(training(2).setName("later"))).isEqualTo("aa");
    }

    @Test
    void whatOthersHaveRequestedDoesNotCount() {
        fabric("84");
        Job.Builder copy = TestCluster.job("t", "copy", 1, 1, 0);
        group(copy).getResourcesBuilder().setNetworkBitsPerSecond(600 * GIGABIT);
        assertThat(nodes(copy)).isEqualTo("a0");
        assertThat(nodes(typed("AI_TRAINING", TestCluster.job("t", "train", 1, 1, 0))))
                .isEqualTo("a1");
    }

    @Test
    void aManagementPortMakesNoDifference() {
        fabric(
                "11 111",
                spec -> spec.addNicsBuilder()
                        .setName("eth0")
                        .setBitsPerSecond(spec.getDomains(0).getName().equals("a") ? GIGABIT : 10 * GIGABIT));
        assertThat(run(training(2))).isEqualTo("aa");
    }

    @ParameterizedTest
    @CsvSource({"AI_TRAINING, 2 8", "BATCH, 8 2"})
    void aTaskWithoutDevicesIsNotDrawnToNodesWithDevices(String type, String racks) {
        fabric(racks, spec -> {
            if (spec.getDomains(0).getName().equals("a")) {
                spec.clearDevices();
            }
        });
        assertThat(run(typed(type, TestCluster.job("t", "cores", 1, 0, 0)))).isEqualTo("a");
    }

    @Test
    void aGangGrowsIntoTheFasterRack() {
        fabric("88 22 444");
        Job.Builder job = training(4);
        group(job).setMinCount(2).setTargetCount(2);
        cluster.run(job);
        cluster.cluster.apply(Envelope.newBuilder()
                .setResizeJob(ResizeJob.newBuilder()
                        .setTenant("t")
                        .setJob(cluster.live("gang").getUid())
                        .setCount(4)));
        cluster.settle();
        assertThat(where("gang")).isEqualTo("aacc");
    }

    @Test
    void aReplacementTakesTheFastestNodeThatIsLeft() {
        fabric("88242");
        Job.Builder job = training(2);
        job.getSpecBuilder().getRetryBuilder().setMaxAttempts(3);
        cluster.run(job);
        cluster.cluster.fence("a1", "dead");
        cluster.cluster.stop(cluster.live("gang").getUid());
        cluster.settle();
        assertThat(cluster.state().node("a3").orElseThrow().allocations()).hasSize(1);
    }

    @Test
    void theBuiltinPlacerFollowsIt() {
        fabric("22 888");
        cluster.submit(training(2));
        PlaceGangRequest request = PlaceGangRequest.newBuilder()
                .setTenant("t")
                .setJobUid(cluster.live("gang").getUid())
                .build();
        assertThat(new BuiltinPlacer()
                        .place(cluster.state(), cluster.now(), request)
                        .getGang()
                        .getPlacementsList())
                .extracting(Placement::getNode)
                .allMatch(node -> node.startsWith("b"))
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"22 88, bb, aa", "88 22, aa, bb"})
    void theFasterOfTwoRacksIsReserved(String racks, String reserved, String left) {
        fabric(racks);
        Stream.of("a0", "b0").forEach(node -> occupy(node, 4, 0));
        cluster.run(sliced(training(2), 2));
        cluster.pass(6 * MINUTE);
        assertThat(run(TestCluster.job("t", "later", 1, 4, 9 * HOUR))).isEqualTo(left.substring(1));
        finish(reserved.charAt(0) + "0");
        assertThat(where("gang")).isEqualTo(reserved);
    }

    @ParameterizedTest
    @CsvSource({"22 88, bb", "88 22, aa"})
    void aGangThatPreemptsTakesTheFasterOfTheNodesThatItClears(String racks, String expected) {
        cluster.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
        fabric(racks);
        cluster.run(gang(4).setName("victim"));
        Job.Builder job = training(2);
        job.getSpecBuilder().setPriority(10);
        cluster.submit(job);
        cluster.pass(MINUTE);
        assertThat(where("gang")).isEqualTo(expected);
    }

    @Test
    void equalNodesArePlacedAsWithoutTheRuleAlsoIfJobsRequestBandwidth() {
        assertThat(placementsOfAMix(1)).isEqualTo(placementsOfAMix(0));
    }

    private List<String> placementsOfAMix(int weight) {
        cluster = new TestCluster();
        fabric("44444444 44444444 44444444");
        set(JobType.JOB_TYPE_AI_TRAINING, weight);
        SplittableRandom random = new SplittableRandom(1);
        List<String> placements = new ArrayList<>();
        for (int number = 0; number < 24; number++) {
            Job.Builder job = TestCluster.job("t", "j" + number, random.nextInt(1, 4), random.nextInt(1, 3), 0);
            group(job).getResourcesBuilder().setNetworkBitsPerSecond(random.nextInt(2) * 100L * GIGABIT);
            placements.add(nodes(typed(random.nextBoolean() ? "AI_TRAINING" : "BATCH", job)));
        }
        return placements;
    }

    /** Groups are placed one after another, so the node that the first prefers may be the one that the last needs. */
    @Test
    void aGangThatFitsOnlyWithoutTheRuleStarts() {
        fabric("2228", spec -> spec.setMemoryBytes(64L << 30));
        Job.Builder job = training(1);
        for (int slot = 1; slot < 4; slot++) {
            job.getSpecBuilder().addGroups(group(gang(1)).setName("g" + slot).addNodeSelector("name=a" + slot));
        }
        assertThat(run(job)).isEqualTo("aaaa");
    }
}
