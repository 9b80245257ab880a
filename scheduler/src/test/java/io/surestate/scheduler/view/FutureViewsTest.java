package io.surestate.scheduler.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.RandomWorkload;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FutureViewsTest {
    private static List<Supplier<List<Allocation>>> ends(ClusterState state) {
        return state.jobs().stream()
                .<Supplier<List<Allocation>>>map(job -> () -> JobFacts.allocations(state, job))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1", "4, 3", "5, 4"})
    void countsTheEndsUntilEnoughDevicesAreFree(int tasks, int expected) {
        TestCluster cluster = new TestCluster().nodes(4, "h", 8);
        List.of("a", "b", "c").forEach(name -> cluster.run(TestCluster.job("t", name, 1, 8, 0)));
        JobSpec spec = TestCluster.job("t", "next", tasks, 8, 0).getSpec();
        assertThat(fewestEnds(
                        new FutureViews(cluster.state(), List.of(), false),
                        new PendingGang("next", 1, 1, spec),
                        ends(cluster.state())))
                .isEqualTo(expected);
    }

    @Test
    void aNodeWithPlannedAllocationsShowsAFurtherOne() {
        TestCluster cluster = new TestCluster().nodes(1, "h", 8);
        ClusterState empty = cluster.state();
        List.of("a", "b").forEach(name -> cluster.run(TestCluster.job("t", name, 1, 4, 0)));
        List<Supplier<List<Allocation>>> halves = ends(cluster.state());
        FutureViews views = new FutureViews(empty, halves.get(0).get(), true);
        PendingGang next = new PendingGang(
                "next", 1, 1, TestCluster.job("t", "next", 1, 4, 0).getSpec());
        DefaultScheduler scheduler = DefaultScheduler.probing();
        assertThat(scheduler.show(views.after(List.of())).probe(next, NodeScope.ALL))
                .isNotEmpty();

        views.commit(halves.get(1).get(), List.of());

        assertThat(scheduler.show(views.after(List.of())).probe(next, NodeScope.ALL))
                .isEmpty();
    }

    @Property(tries = 40, seed = "20270103")
    void anEndIsNeededIfAllOthersDoNotSuffice(@ForAll long seed) {
        RandomWorkload workload = new RandomWorkload(seed, false);
        for (int i = 0; i < 8; i++) {
            workload.cluster.run(workload.nextJob());
        }
        List<Supplier<List<Allocation>>> ends = ends(workload.cluster.state());
        FutureViews views = new FutureViews(workload.cluster.state(), List.of(), false);
        PendingGang gang = new PendingGang("next", 1, 1, workload.nextJob().getSpec());
        List<Supplier<List<Allocation>>> first = ends.subList(0, Math.min(ends.size(), fewestEnds(views, gang, ends)));

        BitSet needed = views.neededEnds(gang, first, views.positionsOf(any -> true));

        for (int at = 0; at < first.size(); at++) {
            List<Supplier<List<Allocation>>> others = new ArrayList<>(first);
            others.remove(at);
            assertThat(needed.get(at)).isEqualTo(fewestEnds(views, gang, others) > others.size());
        }
    }

    @Property(tries = 40, seed = "20261229")
    void noSearchSucceedsAfterFewerEnds(@ForAll long seed) {
        RandomWorkload workload = new RandomWorkload(seed, false);
        for (int i = 0; i < 8; i++) {
            workload.cluster.run(workload.nextJob());
        }
        List<Supplier<List<Allocation>>> ends = ends(workload.cluster.state());
        FutureViews views = new FutureViews(workload.cluster.state(), List.of(), false);
        DefaultScheduler scheduler = DefaultScheduler.probing();
        for (int i = 0; i < 8; i++) {
            JobSpec spec = workload.nextJob().getSpec();
            int fewest = fewestEnds(views, new PendingGang("next", 1, 1, spec), ends);
            if (fewest > 0) {
                scheduler.show(views.after(ends.subList(0, fewest - 1).stream()
                        .flatMap(end -> end.get().stream())
                        .toList()));
                assertThat(scheduler.probe(new PendingGang("next", 1, 1, spec), NodeScope.ALL))
                        .isEmpty();
            }
        }
    }

    @Property(tries = 40)
    void forWholeNodesInRacksTheCountIsExact(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        TestCluster cluster = new TestCluster();
        for (int node = 0; node < 9; node++) {
            NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(1L << 30);
            spec.addNumaBuilder().addCoreIds(0);
            spec.addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU).setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
            spec.addDomainsBuilder().setLevel("rack").setName("r" + random.nextInt(3));
            cluster.cluster.register("n" + node, spec.build());
            cluster.run(TestCluster.job("t", "j" + node, 1, 1, 0));
        }
        List<Supplier<List<Allocation>>> ends = ends(cluster.state());
        FutureViews views = new FutureViews(cluster.state(), List.of(), false);
        for (Topology.Builder topology : List.of(
                Topology.newBuilder().setPack("rack"),
                Topology.newBuilder().setPack("rack").setRequired(true),
                Topology.newBuilder().setWithin("rack"),
                Topology.newBuilder().setSliceTasks(2).setSliceLevel("rack"))) {
            JobSpec.Builder spec = TestCluster.job("t", "next", 4, 1, 0).getSpecBuilder();
            spec.getGroupsBuilder(0).setTopology(topology);
            PendingGang gang = new PendingGang("next", 1, 1, spec.build())
                    .withDomainsMax(topology.getSliceTasks() > 0 ? 0 : random.nextInt(2));
            assertThat(fewestEnds(views, gang, ends))
                    .isEqualTo(IntStream.rangeClosed(0, 9)
                            .filter(count -> !DefaultScheduler.probing()
                                    .show(views.after(ends.stream()
                                            .limit(count)
                                            .flatMap(end -> end.get().stream())
                                            .toList()))
                                    .probe(gang, NodeScope.ALL)
                                    .isEmpty())
                            .findFirst()
                            .orElse(10));
        }
    }

    private static int fewestEnds(FutureViews views, PendingGang gang, List<Supplier<List<Allocation>>> ends) {
        return views.fewestEnds(gang, ends, views.positionsOf(_ -> true));
    }
}
