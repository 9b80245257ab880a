package io.surestate.bench.placement;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeRowBuilder;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.gang.Arrangement;
import io.surestate.scheduler.gang.GangRequest;
import io.surestate.scheduler.gang.GangSearch;
import io.surestate.scheduler.gang.GroupRequest;
import io.surestate.scheduler.gang.TaskPlacement;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.policy.Policies;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import picocli.CommandLine.Command;

/**
 * Measures the placement of a gang of 128 eight-device tasks, in one supernode of 144 nodes or in racks of 18. Nodes
 * have 8 devices, of which 60% are in use: a quarter of the domains is nearly empty, and the rest nearly full. It times
 * the search, the selection of devices and cores and the allocation, but not the release. Between gangs, a task of
 * another shape starts or ends.
 */
@Command(
        description =
                "Measure the time to place one gang of 128 whole nodes in one supernode or in racks of 18, on 1,000 to 50,000 nodes.")
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(
        value = 1,
        jvmArgs = {"-Xmx2g"})
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 5, time = 3)
public class GangBench {
    private static final int NODES_PER_SUPERNODE = 144;
    private static final int NODES_PER_RACK = 18;
    private static final int GANG = 128;
    private static final int DEVICES = 8;
    private static final int CORES = 128;
    private static final Shape WHOLE_NODE = new Shape(
            64_000, 1L << 30, List.of(new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of(), DEVICES, 1_000)));
    private static final Shape ONE =
            new Shape(4_000, 1L << 30, List.of(new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of(), 1, 1_000)));

    /** These are the constraints of the gang. Only the first needs supernodes that hold it whole. */
    public enum Form {
        REQUIRED,
        PLAIN,
        PER_NODE,
        SLICED
    }

    @Param
    private Form form = Form.REQUIRED;

    @Param({"1000", "10000", "50000"})
    private int nodes;

    private ClusterCapacity capacity = new ClusterCapacity(List.of());
    private Placer placer = new Placer(
            capacity, new Policies().named("bestfit").orElseThrow().create(capacity, new SplittableRandom(1)));
    private GangSearch search = new GangSearch(capacity, placer, Fabric.of(List.of()));
    private NodeSet all = NodeSet.NONE;
    private List<TaskPlacement> placed = List.of();

    /** Fills supernodes unevenly, to 60% overall. */
    @Setup
    public void fill() {
        SplittableRandom random = new SplittableRandom(3);
        List<NodeRow> rows = new ArrayList<>();
        List<List<Domain>> paths = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            int supernode = node / (form == Form.REQUIRED ? NODES_PER_SUPERNODE : NODES_PER_RACK);
            int percentUsed = supernode % 4 == 0 ? 2 : 80;
            NodeRowBuilder row =
                    NodeRow.builder(String.format(Locale.ROOT, "n%06d", node)).memory(1L << 40);
            for (int core = 0; core < CORES; core++) {
                row.core(core, 1_000, core / 64);
            }
            boolean empty = supernode % 4 == 0 && random.nextInt(100) >= 6;
            for (int device = 0; device < DEVICES; device++) {
                boolean used = !empty && random.nextInt(100) < percentUsed;
                row.device(device, DeviceKind.DEVICE_KIND_GPU, "B200", used ? 0 : 1_000);
            }
            rows.add(row.build());
            paths.add(List.of(
                    Domain.newBuilder()
                            .setLevel("hall")
                            .setName("h" + supernode / 16)
                            .build(),
                    Domain.newBuilder()
                            .setLevel("supernode")
                            .setName("s" + supernode)
                            .build()));
        }
        capacity = new ClusterCapacity(rows);
        placer = new Placer(
                capacity, new Policies().named("surestate").orElseThrow().create(capacity, new SplittableRandom(1)));
        search = new GangSearch(capacity, placer, Fabric.of(paths));
        all = NodeSet.range(0, capacity.size());
    }

    /** Releases the gang and makes an unrelated change. */
    @TearDown(Level.Invocation)
    public void leave() {
        placed.forEach(
                task -> capacity.release(task.place().node(), task.place().fit()));
        placer.best(ONE).ifPresent(place -> {
            capacity.take(place.node(), place.fit());
            capacity.release(place.node(), place.fit());
        });
    }

    /** Returns the placements to prevent dead-code elimination; fails if there are none. */
    @Benchmark
    public List<TaskPlacement> gang() {
        Topology.Builder topology = switch (form) {
            case REQUIRED -> Topology.newBuilder().setPack("supernode").setRequired(true);
            case PLAIN -> Topology.newBuilder();
            case PER_NODE -> Topology.newBuilder().setSpread(Fabric.NODE);
            case SLICED -> Topology.newBuilder().setSliceTasks(16).setSliceLevel("supernode");
        };
        GangRequest request = new GangRequest(
                List.of(new GroupRequest("w", WHOLE_NODE, GANG, topology.build())),
                Topology.getDefaultInstance(),
                Arrangement.NEAR);
        placed = search.find(request, all, ClusterConsumables.NONE)
                .orElseThrow(() -> new IllegalStateException("the gang does not fit"));
        return placed;
    }
}
