package io.surestate.scheduler.gang;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.DeviceClass;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeRowBuilder;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.policy.Policies;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Compares the search with an exhaustive one on small random clusters. */
class DomainChooserTest {
    private static final Topology ANYWHERE = Topology.getDefaultInstance();

    /** The racks lie in three halls and have nodes of four GPUs, whose names do not follow the racks. */
    private static final class Racks {
        final int count;
        final int[] rackOf;
        final int[] hallOf;
        final int[] free;
        final ClusterCapacity capacity;
        final Fabric fabric;
        final Placer placer;

        Racks(SplittableRandom random) {
            count = random.nextInt(2, 8);
            hallOf = random.ints(count, 0, 3).toArray();
            rackOf = random.ints(random.nextInt(4, 40), 0, count).toArray();
            free = random.ints(rackOf.length, 0, 9)
                    .map(gpus -> Math.min(4, gpus))
                    .toArray();
            List<NodeRow> rows = new ArrayList<>();
            List<List<Domain>> paths = new ArrayList<>();
            for (int node = 0; node < free.length; node++) {
                NodeRowBuilder row =
                        NodeRow.builder("n" + (100 + node)).memory(1 << 20).penalty(random.nextInt(6) / 5);
                for (int gpu = 0; gpu < 4; gpu++) {
                    row.core(gpu, 1000, gpu / 2);
                    // The first two free GPUs lie in different NUMA nodes.
                    row.device(
                            gpu,
                            new DeviceClass(DeviceKind.DEVICE_KIND_GPU, "B200", "", "", 0, List.of()),
                            gpu % 2,
                            gpu < free[node] ? 1000 : 0);
                }
                rows.add(row.devicesUsable(4000).build());
                paths.add(List.of(
                        Site.domain("hall", "h" + hallOf[rackOf[node]]), Site.domain("rack", "r" + rackOf[node])));
            }
            capacity = new ClusterCapacity(rows);
            fabric = Fabric.of(paths);
            placer = new Placer(
                    capacity, new Policies().named("surestate").orElseThrow().create(capacity, random));
        }

        /** Returns each set of racks that holds the tasks, as a bit mask. */
        IntStream holding(int tasks, int slice, IntUnaryOperator tasksByFreeGpus) {
            int[] room = new int[count];
            IntStream.range(0, free.length)
                    .forEach(node -> room[rackOf[node]] += tasksByFreeGpus.applyAsInt(free[node]));
            return IntStream.range(0, 1 << count)
                    .filter(set ->
                            members(set).map(rack -> room[rack] / slice * slice).sum() >= tasks);
        }

        IntStream members(int set) {
            return IntStream.range(0, count).filter(rack -> (set >> rack & 1) == 1);
        }

        long halls(int set) {
            return members(set).map(rack -> hallOf[rack]).distinct().count();
        }

        int of(List<TaskPlacement> tasks) {
            return tasks.stream()
                    .mapToInt(task -> 1 << rackOf[task.place().node()])
                    .reduce(0, (one, other) -> one | other);
        }

        List<TaskPlacement> start(GroupRequest... groups) {
            return new GangSearch(capacity, placer, fabric)
                    .find(
                            new GangRequest(List.of(groups), ANYWHERE, Arrangement.NEAR),
                            NodeSet.range(0, free.length),
                            ClusterConsumables.NONE)
                    .orElse(List.of());
        }

        void assertFewest(List<TaskPlacement> tasks, int wanted, IntStream sets) {
            int fewest = sets.map(Integer::bitCount).min().orElse(0);
            assertThat(tasks).hasSize(fewest == 0 ? 0 : wanted);
            assertThat(Integer.bitCount(of(tasks))).isEqualTo(fewest);
        }
    }

    private static Topology topology(int slice, int perNode) {
        return Topology.newBuilder()
                .setSliceTasks(slice > 1 ? slice : 0)
                .setSliceLevel(slice > 1 ? "rack" : "")
                .setSpread(perNode > 0 ? "node" : "")
                .setMaxPerDomain(perNode)
                .build();
    }

    private static IntUnaryOperator room(int gpus, int perNode) {
        return free -> Math.min(free / gpus, perNode == 0 ? 4 : perNode);
    }

    @Property(tries = 1000)
    void aGangStartsOnTheFewestRacksAndInOneHallIfThatCostsNoRack(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 4) int gpus,
            @ForAll @IntRange(min = 1, max = 3) int slice,
            @ForAll @IntRange(max = 2) int perNode) {
        SplittableRandom random = new SplittableRandom(seed);
        Racks racks = new Racks(random);
        int count = slice * random.nextInt(1, 18 / slice);
        List<TaskPlacement> tasks =
                racks.start(new GroupRequest("w", Site.gpus(gpus), count, topology(slice, perNode)));
        racks.assertFewest(tasks, count, racks.holding(count, slice, room(gpus, perNode)));
        int used = racks.of(tasks);
        assertThat(racks.halls(used) == 1)
                .isEqualTo(racks.holding(count, slice, room(gpus, perNode))
                        .anyMatch(set -> Integer.bitCount(set) == Integer.bitCount(used) && racks.halls(set) == 1));
        assertWellFormed(racks, tasks, slice, perNode);
    }

    private static void assertWellFormed(Racks racks, List<TaskPlacement> tasks, int slice, int perNode) {
        assertThat(tasks.stream()
                        .collect(Collectors.groupingBy(task -> task.index() / slice))
                        .values())
                .allMatch(one -> one.size() == slice && Integer.bitCount(racks.of(one)) == 1);
        assertThat(tasks.stream()
                        .collect(Collectors.groupingBy(task -> task.place().node()))
                        .values())
                .allMatch(onNode -> perNode == 0 || onNode.size() <= perNode);
    }

    @Property(tries = 300)
    void soDoesOneForWhichCountingOverestimatesTheRoom(
            @ForAll long seed, @ForAll @IntRange(min = 2, max = 24) int count) {
        Racks racks = new Racks(new SplittableRandom(seed));
        Resources.Builder aligned =
                Resources.newBuilder().setCpuMillicores(1500).setNumaAligned(true);
        aligned.addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(1)
                .setShareMilli(500);
        racks.assertFewest(
                racks.start(new GroupRequest(
                        "w", Shape.of(aligned.build(), List.of(), ClusterConsumables.NONE), count, ANYWHERE)),
                count,
                racks.holding(count, 1, free -> Math.min(2, free)));
    }

    @Property(tries = 300)
    void soDoGroupsOfOneShapeTogether(@ForAll long seed, @ForAll @IntRange(min = 1, max = 4) int gpus) {
        SplittableRandom random = new SplittableRandom(seed);
        Racks racks = new Racks(random);
        int[] counts = random.ints(3, 1, 7).toArray();
        List<TaskPlacement> tasks = racks.start(IntStream.range(0, 3)
                .mapToObj(at -> new GroupRequest("g" + at, Site.gpus(gpus), counts[at], ANYWHERE))
                .toArray(GroupRequest[]::new));
        int all = IntStream.of(counts).sum();
        racks.assertFewest(tasks, all, racks.holding(all, 1, room(gpus, 0)));
    }

    @Property(tries = 300)
    void sparesNeverSplitTheTasks(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 12) int count,
            @ForAll @IntRange(min = 1, max = 3) int spares) {
        Racks racks = new Racks(new SplittableRandom(seed));
        List<TaskPlacement> placed = racks.start(new GroupRequest("w", Site.gpus(4), count, count, spares, ANYWHERE));
        racks.assertFewest(
                placed.stream().filter(task -> task.index() < count).toList(),
                count,
                racks.holding(count, 1, room(4, 0)));
    }

    @Property(tries = 500)
    void aGangGrowsIntoTheFewestFurtherRacks(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 3) int slice, @ForAll @IntRange(max = 1) int perNode) {
        SplittableRandom random = new SplittableRandom(seed);
        Racks racks = new Racks(random);
        int gpus = random.nextInt(1, 5);
        int first = slice * random.nextInt(1, 3);
        int all = first + slice * random.nextInt(1, 12 / slice);
        Topology topology = topology(slice, perNode);
        List<TaskPlacement> tasks =
                new ArrayList<>(racks.start(new GroupRequest("w", Site.gpus(gpus), first, topology)));
        int own = racks.of(tasks);
        Assume.that(racks.holding(all, slice, room(gpus, perNode)).findAny().isPresent());
        TreeMap<Integer, Integer> joined = new TreeMap<>();
        tasks.forEach(task -> joined.put(task.index(), task.place().node()));
        tasks.addAll(new GrowthSearch(racks.capacity, racks.placer, racks.fabric)
                .place(
                        new GrowthRequest(
                                "w",
                                Site.gpus(gpus),
                                IntStream.range(first, all).boxed().toList(),
                                joined,
                                TaskPlacement.nodes(tasks),
                                topology,
                                ANYWHERE,
                                false),
                        NodeSet.range(0, racks.free.length)));
        racks.assertFewest(
                tasks, all, racks.holding(all, slice, room(gpus, perNode)).filter(set -> (set & own) == own));
        assertWellFormed(racks, tasks, slice, perNode);
    }
}
