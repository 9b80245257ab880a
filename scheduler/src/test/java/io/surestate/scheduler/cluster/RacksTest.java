package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.PoolPhase;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.TypeRules;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PoolChange;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.ResizeJob;
import io.surestate.log.v1.ScalePool;
import io.surestate.log.v1.SetRules;
import io.surestate.log.v1.SuspectNode;
import io.surestate.scheduler.autoscale.Autoscaler;
import io.surestate.scheduler.autoscale.ExpectedDemand;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.virtual.BuiltinPlacer;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows each path that takes nodes in racks. */
class RacksTest extends RackFixture {

    @ParameterizedTest
    @CsvSource({
        "285, 4, cccc",
        "84, 1, b",
        "7144, 8, ccccdddd",
        "741, 8, aaaaaaac",
        "5437, 8, aaaabbbb",
        "88, 10, aaaaabbbbb",
        "882, 10, aaaaaaaacc",
        "8255, 10, cccccddddd"
    })
    void aGangTakesTheFewestAndTightestRacksAndIsSplitEvenlyIfThatCostsNothing(String free, int nodes, String racks) {
        racks(free);
        assertThat(run(gang(nodes))).isEqualTo(racks);
    }

    @Test
    void anEvenSplitCutsThroughNoNode() {
        racks("88");
        cluster.run(TestCluster.job("t", "gang", 36, 1, 0));
        assertThat(cluster.nodesOf("gang").stream().distinct()).hasSize(9);
    }

    @Test
    void neitherASliceNorOneGpuNorTasksWithoutDevicesBreakAnEmptyRack() {
        racks("86");
        assertThat(run(sliced(gang(4), 2))).isEqualTo("bbbb");
        assertThat(run(TestCluster.job("t", "one", 1, 1, 0))).isEqualTo("b");
        Job.Builder cores = TestCluster.job("t", "cores", 8, 0, 0);
        group(cores).getResourcesBuilder().setCpuMillicores(4000);
        assertThat(run(cores)).isEqualTo("bbbbbbbb");
    }

    @Test
    void oneTaskPerNodeIsALimitAndFillsNodesThatAreInUse() {
        racks("28");
        occupy("b3", 1, 0);
        occupy("b6", 1, 0);
        Job.Builder job = TestCluster.job("t", "gang", 2, 1, 0);
        group(job).getTopologyBuilder().setSpread("node");
        cluster.run(job);
        assertThat(cluster.nodesOf("gang")).containsExactly("b3", "b6");
    }

    @Test
    void anOperatorCanTurnClosenessOff() {
        racks("28");
        cluster.cluster.apply(Envelope.newBuilder()
                .setSetRules(SetRules.newBuilder()
                        .setRules(TypeRules.newBuilder()
                                .setType(JobType.JOB_TYPE_BATCH)
                                .addWeights(RuleWeight.newBuilder().setRule("near")))));
        assertThat(run(gang(4))).isEqualTo("aabb");
    }

    @Test
    void groupsOfDifferentShapesShareARackThatHoldsBoth() {
        racks("2358");
        Job.Builder job = TestCluster.job("t", "gang", 4, 2, 0);
        job.getSpecBuilder().addGroups(group(gang(3)).setName("decode"));
        assertThat(run(job)).isEqualTo("ccccccc");
    }

    @Test
    void groupsStartAlsoIfTheTightestFitOfOneLeavesNoRoomForTheNext() {
        racks("47");
        Job.Builder job = sliced(gang(3), 3);
        job.getSpecBuilder().addGroups(group(sliced(gang(8), 2)).setName("pairs"));
        assertThat(run(job)).isEqualTo("bbbaaaabbbb");
    }

    @Test
    void aGangGrowsInItsOwnRackAndThenInOneMore() {
        racks("8338");
        Job.Builder job = gang(12);
        group(job).setMinCount(2).setTargetCount(6);
        cluster.run(job);
        cluster.cluster.apply(Envelope.newBuilder()
                .setResizeJob(ResizeJob.newBuilder()
                        .setTenant("t")
                        .setJob(cluster.live("gang").getUid())
                        .setCount(12)));
        cluster.settle();
        assertThat(where("gang")).isEqualTo("aaaaaaaadddd");
    }

    @Test
    void theRanksThatAnElasticGangLosesFirstLieInItsSmallestParts() {
        racks("128");
        Job.Builder job = gang(11);
        group(job).setMinCount(2);
        assertThat(run(job)).isEqualTo("ccccccccbba");
    }

    @Test
    void anElasticGangLeavesItsRackOnlyAfterItsWait() {
        racks("34");
        Job.Builder job = gang(8);
        group(job).setMinCount(2);
        job.getSpecBuilder().setDomainWaitMillis(HOUR);
        assertThat(run(job)).isEqualTo("bbbb");
        finish("b7");
        assertThat(where("gang")).isEqualTo("bbbbb");
        cluster.pass(HOUR);
        assertThat(where("gang")).isEqualTo("bbbbbaaa");
    }

    @Test
    void slicesThatFitAloneAreNotBlamedWhenTheGroupsDoNotFitTogether() {
        racks("84");
        Job.Builder job = sliced(gang(5), 5);
        job.getSpecBuilder().addGroups(group(sliced(gang(6), 6)).setName("other"));
        cluster.run(job);
        assertThat(cluster.reason("gang")).contains("each group fits, but all 2 together do not");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7})
    void aReplacementJoinsTheRanksBesideIt(int rank) {
        racks("1768");
        Job.Builder job = gang(10);
        group(job).getTopologyBuilder().setSpread("node");
        job.getSpecBuilder().getRetryBuilder().setMaxAttempts(3);
        cluster.run(job);
        cluster.cluster.fence(cluster.nodesOf("gang").get(rank), "dead");
        cluster.cluster.stop(cluster.live("gang").getUid());
        cluster.settle();
        assertThat(letters(cluster.state().nodes().stream()
                        .flatMap(node -> node.allocations().stream())
                        .filter(held -> held.getTask()
                                .getJobUid()
                                .equals(cluster.live("gang").getUid()))
                        .map(Allocation::getNode)))
                .isEqualTo("bbbbbccccc");
    }

    @ParameterizedTest
    @CsvSource({"1, bbbb", "5, aaaa"})
    void aGangThatMovesStaysInItsRackIfThatHoldsIt(int cordoned, String racks) {
        racks("38");
        cluster.run(gang(4));
        finish("a3");
        IntStream.range(0, cordoned)
                .forEach(slot -> cluster.cluster.apply(Envelope.newBuilder()
                        .setCordonNode(CordonNode.newBuilder().setNode("b" + slot))));
        PlaceGangResponse moved = new BuiltinPlacer()
                .place(
                        cluster.state(),
                        cluster.now(),
                        PlaceGangRequest.newBuilder()
                                .setTenant("t")
                                .setJobUid(cluster.live("gang").getUid())
                                .build());
        assertThat(letters(moved.getGang().getPlacementsList().stream().map(Placement::getNode)))
                .isEqualTo(racks);
    }

    @ParameterizedTest
    @CsvSource({"000, 4, cccc", "220, 0, aabb"})
    void aGangThatMustPreemptClearsOneRackButNeverPreemptsOnlyToBeCloser(String free, int victims, String racks) {
        cluster.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
        racks(free);
        Job.Builder job = gang(4);
        job.getSpecBuilder().setPriority(10);
        cluster.submit(job);
        cluster.pass(MINUTE);
        assertThat(where("gang")).isEqualTo(racks);
        assertThat(cluster.preemptions).hasSize(victims);
    }

    @Test
    void withoutTimeLimitsTheLeastLoadedRackIsReserved() {
        racks("28");
        occupy("b0", 1, 0);
        cluster.run(sliced(gang(8), 8));
        cluster.pass(6 * MINUTE);
        assertThat(run(TestCluster.job("t", "later", 1, 4, 0))).isEqualTo("a");
        finish("b0");
        assertThat(where("gang")).isEqualTo("bbbbbbbb");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeJobKeepsTheRacksThatEmptyFirstAgainstSmallerOnesThatCameLater(boolean newLeader) {
        racks("888");
        occupy("a0", 4, 9 * HOUR);
        occupy("b0", 4, HOUR);
        occupy("c0", 4, 2 * HOUR);
        cluster.run(sliced(TestCluster.job("t", "large", 16, 4, 8 * HOUR), 8));
        cluster.pass(MINUTE);
        cluster = newLeader ? new TestCluster(cluster.cluster) : cluster;
        cluster.run(sliced(TestCluster.job("t", "rack", 8, 4, 5 * HOUR), 8));
        assertThat(run(TestCluster.job("t", "long", 7, 4, 5 * HOUR))).isEqualTo("aaaaaaa");
        assertThat(run(TestCluster.job("t", "next", 1, 4, 5 * HOUR))).isEmpty();
        assertThat(run(TestCluster.job("t", "short", 2, 4, 10 * MINUTE))).hasSize(2);
        finish("short", "b0");
        finish("c0");
        assertThat(where("large")).isEqualTo("bbbbbbbbcccccccc");
    }

    @Test
    void backfillDoesNotSplitAGangOverReservedRacks() {
        racks("884");
        IntStream.range(2, 8).forEach(slot -> Stream.of("a", "b").forEach(rack -> occupy(rack + slot, 4, HOUR)));
        cluster.run(sliced(TestCluster.job("t", "large", 16, 4, HOUR), 8));
        assertThat(run(TestCluster.job("t", "short", 4, 4, MINUTE))).isEqualTo("cccc");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 6})
    void aPoolBootsOneRackAlsoIfItsMaximumAllowsOnlySomeNodes(int maximum) {
        List<String> names = List.of("a0", "a1", "b0", "b1", "b2", "c0");
        names.forEach(name -> cluster.cluster.register(name, spec(name.charAt(0), 0)));
        NodePool pool = ResourceKinds.POOL.admit(NodePool.newBuilder()
                .setName("p")
                .setProvider("test")
                .addAllNodes(names)
                .setMaximum(maximum)
                .build());
        cluster.cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.POOL.wrap(pool))));
        for (String name : names) {
            scale(name, PoolPhase.POOL_PHASE_STOPPING);
            cluster.cluster.apply(Envelope.newBuilder()
                    .setSuspectNode(SuspectNode.newBuilder()
                            .setNode(name)
                            .setEpoch(cluster.state()
                                    .node(name)
                                    .orElseThrow()
                                    .node()
                                    .getStatus()
                                    .getEpoch())));
            scale(name, PoolPhase.POOL_PHASE_OFF);
        }
        cluster.run(gang(3));
        assertThat(new Autoscaler(ExpectedDemand.NONE)
                        .decide(Autoscaler.snapshot(cluster.queue), Map.of())
                        .commands())
                .flatExtracting(ScalePool::getChangesList)
                .extracting(PoolChange::getNode)
                .containsExactly("b0", "b1", "b2");
    }

    /** The ledger checks each plan, and the virtual cluster fails if it refuses one. */
    @Property(tries = 10)
    @Tag("scheduling")
    void everyJobOfARandomMixEndsAndSkippingJobsChangesNoPlan(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        cluster = new TestCluster();
        racks("888");
        cluster.tenant(
                "t", tenant -> tenant.setPreemptLowerPriority(true).setGuaranteed(TestCluster.devices("gpu", 32)));
        cluster.tenant("u", tenant -> tenant.setMax(TestCluster.devices("gpu", 64)));
        TestCluster offering = new TestCluster(
                VirtualCluster.of(cluster.state()), new ClusterQueue(new SplittableRandom(1)).withMemory(Memory::off));
        for (int number = 0; number < 40; number++) {
            Job.Builder job = randomJob("j" + number, random);
            long run = random.nextLong(10_000, 2 * MINUTE);
            for (TestCluster one : List.of(cluster, offering)) {
                one.submit(job, run);
                one.pass(10_000);
            }
            assertThat(cluster.running()).isEqualTo(offering.running());
        }
        cluster.pass(2 * HOUR);
        assertThat(cluster.state().jobs()).isEmpty();
    }

    private static Job.Builder randomJob(String name, SplittableRandom random) {
        Job.Builder job = TestCluster.job(
                random.nextBoolean() ? "t" : "u",
                name,
                2 * random.nextInt(1, 7),
                random.nextInt(1, 5),
                2 * MINUTE * random.nextInt(4));
        switch (random.nextInt(8)) {
            case 0 -> sliced(job, 2);
            case 1 -> group(sliced(job, 2)).setMinCount(2);
            case 2 ->
                group(job).setCount(6).getTopologyBuilder().setPack("rack").setRequired(true);
            case 3 -> group(job).getTopologyBuilder().setSpread("node");
            case 4 -> group(job).setCount(3).getTopologyBuilder().setSpread("rack");
            case 5 -> group(job).setSpares(1);
            case 6 -> job.getSpecBuilder().addGroups(group(gang(2)).setName("more"));
            default -> group(job).setMinCount(1);
        }
        job.getSpecBuilder().setPriority(random.nextInt(5) / 4).setDomainWaitMillis(MINUTE * random.nextInt(2));
        return job;
    }

    private void scale(String node, PoolPhase to) {
        cluster.cluster.apply(Envelope.newBuilder()
                .setScalePool(ScalePool.newBuilder()
                        .setPool("p")
                        .addChanges(Autoscaler.change(cluster.state().node(node).orElseThrow(), to))));
    }

    @Test
    void theReasonNamesTheBusyNodeRatherThanAnIdleOneInARackThatIsTooSmall() {
        racks("88");
        cluster.cluster.fence("a3", "dead");
        occupy("b5", 1, 0);
        Job.Builder job = gang(8);
        group(job).getTopologyBuilder().setWithin("rack");
        cluster.run(job);
        assertThat(cluster.reason("gang")).contains("more on b5");
    }
}
