package io.surestate.scheduler.losses;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.LossLimits;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Loss;
import io.surestate.api.v1.LossShare;
import io.surestate.api.v1.LossStatement;
import io.surestate.api.v1.NodeCapacity;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Compares random histories of two racks of three nodes with what the scheduler could place in each second. */
class FragmentedWaitsTest {
    private static final int SECONDS = 6;

    private static List<Domain> rackOf(int node) {
        return List.of(
                Domain.newBuilder().setLevel("rack").setName("r" + node / 3).build());
    }

    @Property(tries = 100)
    void countsTheSecondsInWhichEnoughIsFreeForAJobThatDoesNotFit(@ForAll long seed) {
        Random random = new Random(seed);
        int[][] free = Stream.generate(() -> random.ints(6, 0, 5).toArray())
                .limit(SECONDS)
                .toArray(int[][]::new);
        Map<Demand.Wait, JobSpec> waits = new LinkedHashMap<>();
        for (String name : List.of("a", "b")) {
            JobSpec spec = randomJob(random);
            waits.put(
                    new Demand.Wait(
                            1_000L * random.nextInt(3),
                            1_000L * (3 + random.nextInt(4)),
                            new Owner("t", name, name),
                            DeviceNeed.of(spec)),
                    spec);
        }
        long expected = IntStream.range(0, SECONDS)
                .filter(second -> waits.entrySet().stream()
                        .anyMatch(wait -> wait.getKey().from() <= 1_000L * second
                                && 1_000L * second < wait.getKey().to()
                                && isFragmented(wait.getValue(), free[second])))
                .mapToLong(second -> IntStream.of(free[second]).sum())
                .sum();

        LossStatement statement = statement(free, List.copyOf(waits.keySet()));

        Loss part = statement.getFragmentation();
        assertThat(List.of(part.getDeviceHours(), sum(part.getJobsList()), sum(part.getNodesList())))
                .map(hours -> Math.round(3_600 * hours))
                .containsOnly(expected);
        assertThat(Math.round(3_600 * statement.getCapacityDeviceHours())).isEqualTo(24 * SECONDS);
    }

    @Test
    void judgesOnlyTheNeedsThatWaitedLongest() {
        List<Demand.Wait> waits = new ArrayList<>();
        for (int tasks = 1; tasks <= LossLimits.NEEDS_MAX + 1; tasks++) {
            JobSpec spec = TestCluster.job("t", "j", tasks, 4, 0).getSpec();
            waits.add(new Demand.Wait(0, tasks, new Owner("t", "j", "j"), DeviceNeed.of(spec)));
        }
        int[][] free = {{1, 1, 1, 1, 0, 0}};

        assertThat(statement(free, waits.subList(0, LossLimits.NEEDS_MAX)).hasFragmentation())
                .isTrue();
        assertThat(statement(free, waits).hasFragmentation()).isFalse();
    }

    private static double sum(List<LossShare> shares) {
        return shares.stream().mapToDouble(LossShare::getDeviceHours).sum();
    }

    private static JobSpec randomJob(Random random) {
        JobSpec.Builder spec = TestCluster.job("t", "j", 2 + 2 * random.nextInt(2), 1 + random.nextInt(4), 0)
                .getSpecBuilder();
        Topology.Builder topology = spec.getGroupsBuilder(0).getTopologyBuilder();
        switch (random.nextInt(5)) {
            case 0 -> topology.setSliceTasks(2).setSliceLevel("rack");
            case 1 -> topology.setSliceTasks(2).setSliceLevel("rack").setSpread("node");
            case 2 -> topology.setPack("rack").setRequired(true);
            case 3 -> spec.getTopologyBuilder().setWithin("rack");
            default -> {}
        }
        return spec.build();
    }

    private static boolean isFragmented(JobSpec spec, int[] free) {
        VirtualCluster cluster = VirtualCluster.empty();
        for (int node = 0; node < free.length; node++) {
            NodeSpec.Builder hardware = NodeSpec.newBuilder().setMemoryBytes(1).addAllDomains(rackOf(node));
            IntStream.range(0, free[node])
                    .forEach(ordinal ->
                            hardware.addDevicesBuilder().setOrdinal(ordinal).setKind(DeviceKind.DEVICE_KIND_GPU));
            cluster.register("n" + node, hardware.build());
        }
        DefaultScheduler scheduler = DefaultScheduler.probing();
        scheduler.show(PlacementViews.empty(cluster.state()));
        TaskGroup group = spec.getGroups(0);
        return IntStream.of(free).sum()
                        >= group.getCount() * group.getResources().getDevices(0).getCount()
                && !scheduler.fits(spec, NodeScope.ALL);
    }

    private static LossStatement statement(int[][] free, List<Demand.Wait> waits) {
        Map<String, NodeTimeline> nodes = new TreeMap<>();
        for (int node = 0; node < 6; node++) {
            NodeTimeline timeline = new NodeTimeline();
            timeline.setDomains(rackOf(node));
            for (int second = 0; second < free.length; second++) {
                timeline.setCapacity(
                        1_000L * second,
                        NodeCapacity.newBuilder()
                                .setDevicesMilli(4_000)
                                .setUsableMilli(1_000L * free[second][node])
                                .build());
            }
            nodes.put("n" + node, timeline);
        }
        LossTally tally = new LossTally();
        LossAccounting.divide(nodes, new Demand(waits), new LossAccounting.Window(0, 1_000L * free.length), tally);
        return tally.statement(0, 0, 10).build();
    }
}
