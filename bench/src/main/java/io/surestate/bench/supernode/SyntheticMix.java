package io.surestate.bench.supernode;

import io.surestate.bench.supernode.MixJob.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Generates the jobs of a training site from a seed. Not thread-safe. */
final class SyntheticMix implements Mix {
    /** So many jobs arrive at random within the time that their work takes, so that a short run has its load too. */
    private static final int BATCH = 400;

    /** Run times are log-normal with this deviation, up to a multiple of their mean. */
    private static final double SIGMA = 0.8;

    private static final double RUN_FACTOR_MAX = 5;

    private record Size(int nodes, int segment, int weight) {}

    /** Holds a job with its mean run time, and how often it arrives in relation to the others. */
    private record Choice(MixJob job, double rate) {}

    private final Racks racks;
    private final double load;
    private final long tickMillis;
    private final SplittableRandom random;
    private final List<Choice> choices = new ArrayList<>();
    private final Queue<Arrival> batch = new ArrayDeque<>();
    private double batchEndMillis;

    /** Creates a mix whose arrivals and run times are whole ticks. */
    SyntheticMix(Racks racks, double load, long tickMillis, long seed) {
        this.racks = racks;
        this.load = load;
        this.tickMillis = tickMillis;
        this.random = new SplittableRandom(seed);
        int rack = racks.model().nodes();
        int segment = Integer.highestOneBit(rack);
        int whole = racks.model().accelerators();
        add(4, Kind.SINGLE, 1, new Size(1, 0, 1));
        add(10, Kind.SINGLE, whole, new Size(1, 0, 1));
        for (Kind kind : Kind.GANGS) {
            add(
                    40.0 / Kind.GANGS.size(),
                    kind,
                    whole,
                    new Size(2, 0, 8),
                    new Size(3, 0, 1),
                    new Size(4, 0, 6),
                    new Size(6, 0, 1),
                    new Size(8, 0, 4),
                    new Size(12, 0, 1),
                    new Size(16, 0, 1));
        }
        add(8, Kind.SLICED, whole, new Size(8, 4, 2), new Size(12, 4, 1));
        add(18, Kind.RACK, whole, new Size(segment, segment, 3), new Size(rack, rack, 1));
        add(20, Kind.LARGE, whole, new Size(2 * segment, segment, 3), new Size(4 * segment, segment, 1));
    }

    /** Gives a kind its percentage of the accelerator time. No job of several racks takes over half of the cluster. */
    private void add(double percent, Kind kind, int perNode, Size... sizes) {
        long runMillis = Duration.ofMinutes(kind == Kind.LARGE ? 180 : 150).toMillis();
        List<Choice> weighted = Stream.of(sizes)
                .filter(size -> kind != Kind.LARGE || 2 * size.nodes() / size.segment() <= racks.count())
                .map(size ->
                        new Choice(new MixJob(kind, size.nodes(), perNode, size.segment(), runMillis), size.weight()))
                .toList();
        double work = weighted.stream()
                .mapToDouble(one -> one.rate() * one.job().work())
                .sum();
        weighted.forEach(one -> choices.add(new Choice(one.job(), percent * one.rate() / work)));
    }

    @Override
    public Arrival next() {
        if (batch.isEmpty()) {
            List<MixJob> jobs = Stream.generate(this::draw).limit(BATCH).toList();
            double from = batchEndMillis;
            batchEndMillis += jobs.stream().mapToDouble(MixJob::work).sum() / (load * racks.accelerators());
            double[] times =
                    random.doubles(BATCH, from, batchEndMillis).sorted().toArray();
            for (int i = 0; i < BATCH; i++) {
                batch.add(new Arrival((long) times[i] / tickMillis * tickMillis, jobs.get(i)));
            }
        }
        return batch.remove();
    }

    private MixJob draw() {
        double rest =
                random.nextDouble(choices.stream().mapToDouble(Choice::rate).sum());
        int index = 0;
        while (index < choices.size() - 1 && rest >= choices.get(index).rate()) {
            rest -= choices.get(index++).rate();
        }
        MixJob mean = choices.get(index).job();
        double factor = Math.min(RUN_FACTOR_MAX, Math.exp(random.nextGaussian(-SIGMA * SIGMA / 2, SIGMA)));
        long ticks = Math.max(1, Math.round(factor * mean.runMillis() / tickMillis));
        return new MixJob(mean.kind(), mean.nodes(), mean.perNode(), mean.segment(), ticks * tickMillis);
    }

    @Override
    public long warmUpMillis() {
        return Duration.ofHours(5).toMillis();
    }

    @Override
    public long endMillis() {
        return Duration.ofHours(150).toMillis();
    }
}
