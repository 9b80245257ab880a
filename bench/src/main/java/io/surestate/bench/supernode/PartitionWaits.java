package io.surestate.bench.supernode;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Placement;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.driver.SimulatedJob;
import io.surestate.sim.site.Site;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Plays a synthetic mix in each of several partitions that share no node: once as a cluster of its own, and once beside the others. */
@Command(
        name = "PartitionWaits",
        description = "Compare the waits in partitions of one cluster with those in each alone.")
public final class PartitionWaits implements Runnable {
    private static final int RACKS = 4;
    private static final Racks PARTITION = Racks.parse(RACKS + "xnvl72");
    private static final double LOAD = 0.9;
    private static final long TICK_MILLIS = Duration.ofMinutes(15).toMillis();

    private record Submission(long millis, int partition, String tenant, MixJob job, Job request) {}

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--partitions",
            paramLabel = "N",
            converter = IntegerArgument.Positive.class,
            description = "Partitions of four NVL72 racks each. Default: 10.")
    private int partitions = 10;

    @Option(
            names = "--tenants",
            paramLabel = "N",
            converter = IntegerArgument.NotNegative.class,
            description = "Tenants that each use all partitions, or 0 for one in each. Default: 1.")
    private int tenants = 1;

    @Option(names = "--limits", paramLabel = "KIND", description = "Time limits: exact, long or none. Default: exact.")
    private TimeLimits limits = TimeLimits.EXACT;

    @Option(
            names = "--hours",
            paramLabel = "N",
            converter = IntegerArgument.Positive.class,
            description = "Hours in which jobs arrive. Default: 50.")
    private int hours = 50;

    @Override
    public void run() {
        PrintWriter out = spec.commandLine().getOut();
        List<Packing> together = play(IntStream.range(0, partitions).boxed().toList());
        out.println(
                "| Partition | Mean wait alone | Together | Change | Of jobs of a rack or more, alone | Together | Change |");
        out.println("| --- ".repeat(7) + "|");
        for (int number = 0; number < partitions; number++) {
            Packing alone = play(List.of(number)).get(0);
            out.println("| " + number
                    + cells(alone, together.get(number), MixJob.Kind.values())
                    + cells(alone, together.get(number), MixJob.Kind.RACK, MixJob.Kind.LARGE)
                    + " |");
        }
    }

    private static String cells(Packing alone, Packing together, MixJob.Kind... kinds) {
        double apart = alone.meanWait(List.of(kinds));
        double beside = together.meanWait(List.of(kinds));
        return String.format(
                Locale.ROOT,
                " | %.2f h | %.2f h | %+.1f%%",
                apart,
                beside,
                apart == beside ? 0 : 100 * (beside / apart - 1));
    }

    /** Plays a cluster of these partitions until all jobs have ended. */
    private List<Packing> play(List<Integer> numbers) {
        Racks all = Racks.parse(partitions * RACKS + "xnvl72");
        List<Packing> packings =
                numbers.stream().map(number -> new Packing(all, 0)).toList();
        VirtualCluster cluster = cluster(all.withFewCores(), numbers);
        ReplayDriver driver = new ReplayDriver(cluster, new ReplayHooks() {
            @Override
            public void elapsing(long millis) {
                packings.forEach(packing -> packing.elapse(millis));
            }
        });
        numbers.stream()
                .flatMap(number -> submissions(number).stream())
                .sorted(Comparator.comparingLong(Submission::millis))
                .forEachOrdered(next -> {
                    if (next.millis() > cluster.timeMillis()) {
                        driver.advanceTo(next.millis());
                        driver.pass();
                    }
                    Packing packing = packings.get(numbers.indexOf(next.partition()));
                    driver.submit(
                            VirtualRun.admit(cluster, next.request(), next.tenant()),
                            program(packing.submit(next.job())));
                });
        driver.runWhile(() -> driver.unfinished() > 0);
        return packings;
    }

    private static VirtualCluster cluster(List<Node> all, List<Integer> numbers) {
        int size = PARTITION.nodes().count();
        List<Node> nodes = new ArrayList<>();
        List<ConfigResource> classes = new ArrayList<>();
        for (int number : numbers) {
            List<Node> own = all.subList(number * size, (number + 1) * size);
            nodes.addAll(own);
            ConfigResource.Builder partition = ConfigResource.newBuilder();
            partition
                    .getJobclassBuilder()
                    .setName("p" + number)
                    .addAllNodes(own.stream().map(Node::getName).toList());
            classes.add(partition.build());
        }
        VirtualCluster cluster = new Site(nodes, classes, List.of(), true).build();
        cluster.advance(VirtualRun.EPOCH_MILLIS);
        return cluster;
    }

    /** Returns the jobs of a partition, which depend on nothing but its number. */
    private List<Submission> submissions(int number) {
        Mix mix = new SyntheticMix(PARTITION, LOAD, TICK_MILLIS, number + 1);
        SplittableRandom random = new SplittableRandom(~number);
        long end = Duration.ofHours(hours).toMillis();
        List<Submission> all = new ArrayList<>();
        for (Mix.Arrival next = mix.next(); next.millis() < end; next = mix.next()) {
            Job.Builder request = next
                    .job()
                    .request("p" + number + "-" + all.size(), PARTITION.model(), limits.millis(next.job(), random))
                    .toBuilder();
            request.getSpecBuilder().setJobClass("p" + number);
            all.add(new Submission(
                    VirtualRun.EPOCH_MILLIS + next.millis(),
                    number,
                    "tenant-" + (tenants == 0 ? number : random.nextInt(tenants)),
                    next.job(),
                    request.build()));
        }
        return all;
    }

    private static SimulatedJob program(Packing.Entry entry) {
        return new SimulatedJob() {
            @Override
            public long start(GangPlacement gang) {
                entry.start(gang.getPlacementsList().stream()
                        .map(Placement::getNode)
                        .toList());
                return entry.job.runMillis();
            }

            @Override
            public void ended() {
                entry.stop();
            }
        };
    }
}
