package io.surestate.sim.openb;

import io.surestate.api.Names;
import io.surestate.scheduler.policy.PolicyFactory;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.sim.Progress;
import io.surestate.sim.external.SchedulerFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * The published inflation experiment: pods arrive one at a time in a shuffled order and never leave; one that fits nowhere is dropped.
 * Each seed also shuffles the order of the nodes, which breaks ties.
 * After each pod two shares of all devices are noted: asked so far and in use. Column N of a result is the mean of "in use" over the pods
 * at which "asked so far" rounds to N percent.
 *
 * <p>Every run has a cluster, policy and generator of its own, so that seeds may run on several threads; immutable itself.
 */
public final class InflationExperiment {
    /** The greatest load, as a multiple of the cluster's devices. */
    public static final int INFLATE_MAX = 100;

    /** Progress steps per run. */
    public static final int STEPS_PER_RUN = 100;

    private static final int PERCENT = 100;
    private static final long DECISION_NANOS_MAX = 60_000_000_000L;

    private final OpenbCluster cluster;
    private final boolean ledger;
    private final List<OpenbPod> pods;
    private final double inflate;
    private final LongFunction<RandomGenerator> random;
    private final LongSupplier nanos;

    /**
     * Over one cluster and trace.
     *
     * @param inflate the demand that arrives in all, as a multiple of the cluster's devices; 1.3 as published
     * @param random a fresh generator for a seed
     * @param nanos a clock for the decision times
     */
    public InflationExperiment(
            List<OpenbNode> nodes,
            List<OpenbPod> pods,
            double inflate,
            LongFunction<RandomGenerator> random,
            LongSupplier nanos) {
        if (!(inflate > 0 && inflate <= INFLATE_MAX)) {
            String expected = "more than 0, at most " + INFLATE_MAX;
            throw new IllegalArgumentException(Names.message("inflate", Double.toString(inflate), expected));
        }
        this.cluster = new OpenbCluster(nodes);
        this.ledger = false;
        this.pods = List.copyOf(pods);
        this.inflate = inflate;
        this.random = random;
        this.nanos = nanos;
    }

    private InflationExperiment(InflationExperiment same, boolean ledger) {
        this.cluster = same.cluster;
        this.ledger = ledger;
        this.pods = same.pods;
        this.inflate = same.inflate;
        this.random = same.random;
        this.nanos = same.nanos;
    }

    /**
     * The same experiment, each run of which commits every placement to a ledger that the state machine core keeps, and
     * compares both at the end. A conflict ends the run with an exception.
     */
    public InflationExperiment withLedger() {
        return new InflationExperiment(this, true);
    }

    /**
     * Runs all seeds on that executor ({@code Runnable::run}: one after the other, here) and waits for them.
     *
     * @param progress notified of each finished percent of each run, {@value #STEPS_PER_RUN} in all
     */
    public PolicyResult run(String name, PolicyFactory policy, List<Long> seeds, Executor executor, Progress progress) {
        return run(
                () -> name,
                (nodes, generator) -> new PolicyPlacer(nodes, policy, generator, ledger, nanos),
                seeds,
                executor,
                progress);
    }

    /** Runs a policy that gives a whole GPU to each pod that asks for a share. Only that share counts as in use. */
    public PolicyResult runWithWholeGpus(PolicyFactory policy, List<Long> seeds) {
        return run(
                () -> "whole GPUs",
                (nodes, generator) -> {
                    PodPlacer placer = new PolicyPlacer(nodes, policy, generator, false, nanos);
                    return (pod, decided) -> placer.place(pod.withWholeGpus(), decided);
                },
                seeds,
                Runnable::run,
                Progress.unseen());
    }

    /**
     * Runs a user's scheduler instead of a policy, with a process of its own for each seed.
     *
     * @throws SchedulerFailure it has failed
     */
    public PolicyResult runScheduler(String command, List<Long> seeds, Executor executor, Progress progress) {
        AtomicReference<String> name = new AtomicReference<>("");
        return run(
                () -> String.valueOf(name.get()),
                (nodes, generator) -> {
                    ExternalPlacer placer = new ExternalPlacer(nodes, command, nanos);
                    name.set(placer.name());
                    return placer;
                },
                seeds,
                executor,
                progress);
    }

    private PolicyResult run(
            Supplier<String> name,
            BiFunction<OpenbCluster, RandomGenerator, PodPlacer> placers,
            List<Long> seeds,
            Executor executor,
            Progress progress) {
        Histogram decisions = new ConcurrentHistogram(DECISION_NANOS_MAX, 3);
        List<CompletableFuture<SeedRun>> running = seeds.stream()
                .map(seed -> CompletableFuture.supplyAsync(() -> runSeed(placers, seed, decisions, progress), executor))
                .toList();
        List<SeedRun> runs = running.stream().map(InflationExperiment::result).toList();
        return new PolicyResult(
                name.get(),
                runs,
                decisions.getValueAtPercentile(50) / 1000.0,
                decisions.getValueAtPercentile(99) / 1000.0);
    }

    private static SeedRun result(CompletableFuture<SeedRun> running) {
        try {
            return running.join();
        } catch (CompletionException failed) {
            Throwable cause = failed.getCause();
            throw cause instanceof ClusterRefusal || cause instanceof SchedulerFailure
                    ? (RuntimeException) cause
                    : failed;
        }
    }

    private SeedRun runSeed(
            BiFunction<OpenbCluster, RandomGenerator, PodPlacer> placers,
            long seed,
            Histogram decisions,
            Progress progress) {
        RandomGenerator generator = random.apply(seed);
        List<OpenbPod> arrivals = Arrivals.of(pods, inflate * cluster.gpuMilli(), generator);
        Columns columns = new Columns();
        long requested = 0;
        long used = 0;
        int placed = 0;
        try (PodPlacer placer = placers.apply(cluster.shuffled(generator), generator)) {
            for (int i = 0; i < arrivals.size(); i++) {
                OpenbPod pod = arrivals.get(i);
                requested += pod.totalGpuMilli();
                if (placer.place(pod, took -> decisions.recordValue(Math.min(DECISION_NANOS_MAX, Math.max(0, took))))) {
                    used += pod.totalGpuMilli();
                    placed++;
                }
                columns.note(percent(requested), percent(used));
                long steps = STEPS_PER_RUN * (i + 1L) / arrivals.size() - (long) STEPS_PER_RUN * i / arrivals.size();
                if (steps > 0) {
                    progress.done(steps);
                }
            }
            placer.check();
        }
        return new SeedRun(seed, arrivals.size(), placed, columns.means());
    }

    private double percent(long milli) {
        return (double) PERCENT * milli / cluster.gpuMilli();
    }

    /** Means by rounded percent. */
    private static final class Columns {
        private final List<Double> sums = new ArrayList<>();
        private final List<Integer> counts = new ArrayList<>();

        void note(double arrivedPercent, double usedPercent) {
            int column = (int) Math.round(arrivedPercent);
            if (column >= sums.size()) {
                int missing = column + 1 - sums.size();
                sums.addAll(Collections.nCopies(missing, 0.0));
                counts.addAll(Collections.nCopies(missing, 0));
            }
            sums.set(column, sums.get(column) + usedPercent);
            counts.set(column, counts.get(column) + 1);
        }

        List<Double> means() {
            List<Double> means = new ArrayList<>();
            for (int i = 0; i < sums.size(); i++) {
                // Where no pod fell on a percent, the share is still the one before it.
                double before = i == 0 ? 0 : means.get(i - 1);
                means.add(counts.get(i) == 0 ? before : sums.get(i) / counts.get(i));
            }
            return means;
        }
    }
}
