package io.surestate.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.PendingGang.Joined;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.policy.Policies;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Racks of three nodes that hold one task each: r0 has n0 to n2, r1 has n3 to n5. */
class GrowthRequestsTest {
    private final DefaultScheduler scheduler =
            new DefaultScheduler("default", new Policies().named("bestfit").orElseThrow(), new SplittableRandom(1));

    @Test
    void aSpareComesBackOnlyIntoTheDomainOfTheTasks() {
        Topology packed = Topology.newBuilder().setPack("rack").build();
        List<Joined> tasks = List.of(joined("w", 0, "n3"), joined("w", 1, "n4"));
        assertThat(places(packed, 2, tasks, 3, 4)).containsExactly("2@n5");
        assertThat(places(packed, 2, tasks, 3, 4, 5)).isEmpty();
    }

    @Test
    void eachSliceGetsItsOwnSpareBack() {
        Topology pairs =
                Topology.newBuilder().setSliceTasks(2).setSliceLevel("rack").build();
        List<Joined> gang = List.of(
                joined("w", 0, "n0"),
                joined("w", 1, "n1"),
                joined("w", 2, "n3"),
                joined("w", 3, "n4"),
                joined("w", 4, "n2"));
        assertThat(places(pairs, 4, gang, 0, 1, 2, 3, 4)).containsExactly("5@n5");
    }

    @Test
    void withAllThatItWantsAGangAsksForNothing() {
        List<Joined> gang = List.of(joined("w", 0, "n0"), joined("w", 1, "n1"));
        assertThat(places(Topology.getDefaultInstance(), 1, gang, 0, 1)).isEmpty();
    }

    private List<String> places(Topology topology, int count, List<Joined> joined, int... full) {
        JobSpec spec = JobSpec.newBuilder()
                .addGroups(TaskGroup.newBuilder()
                        .setName("w")
                        .setCount(count)
                        .setSpares(1)
                        .setTopology(topology)
                        .setResources(Resources.newBuilder().setCpuMillicores(1_000)))
                .build();
        List<NodeOffer> nodes = IntStream.range(0, 6)
                .mapToObj(at -> node(at, IntStream.of(full).anyMatch(taken -> taken == at)))
                .toList();
        Schedule schedule = scheduler.place(
                new PlacementView(1, nodes), List.of(new PendingGang("j", 1, 1, List.of(spec), joined)));
        return schedule.plan().getGangsList().stream()
                .flatMap(gang -> gang.getPlacementsList().stream())
                .map(GrowthRequestsTest::words)
                .toList();
    }

    private static String words(Placement placement) {
        return placement.getIndex() + "@" + placement.getNode();
    }

    private static NodeOffer node(int at, boolean full) {
        return new NodeOffer(
                "n" + at,
                full,
                List.of(Domain.newBuilder()
                        .setLevel("rack")
                        .setName("r" + at / 3)
                        .build()),
                () -> NodeRow.builder("n" + at)
                        .memory(1)
                        .core(0, full ? 0 : 1_000)
                        .build());
    }

    private static Joined joined(String group, int index, String node) {
        return new Joined(group, index, node, List.of(), Set.of());
    }
}
