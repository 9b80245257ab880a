package io.surestate.bench.replay;

import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.TraceArgument;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.sim.Progress;
import io.surestate.sim.batch.BatchReplay;
import io.surestate.sim.batch.EventOrder;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.ReplaySetting;
import io.surestate.sim.gpujobs.PhillyTrace;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Finds how many GPUs some clusters need for a mean wait, each by itself and all as one. The search takes hundreds of replays, so
 * it uses the simple model. Only the period that all traces cover counts, since pooling would gain most where one is silent.
 */
@Command(name = "ClusterPooling", description = "GPUs that clusters need apart and pooled, for the same mean wait.")
public final class ClusterPooling implements Runnable {
    private static final int GPUS_MAX = 1 << 20;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            arity = "2..*",
            paramLabel = "CSV",
            description = "GPU jobs of one cluster, as for ssctl simulate --workload philly:FILE. All share one clock.")
    private List<Path> files = List.of();

    @Option(
            names = "--wait",
            split = ",",
            paramLabel = "MINUTES",
            converter = IntegerArgument.NotNegative.class,
            description = "Mean waits that each cluster must keep to. Default: 1,10,60,360.")
    private List<Integer> waits = List.of(1, 10, 60, 360);

    @Override
    public void run() {
        List<JobLog> whole = files.stream()
                .map(file -> TraceArgument.read(
                        spec,
                        "CSV",
                        file,
                        (same, bounds) ->
                                PhillyTrace.read(same, GPUS_MAX, bounds).log()))
                .toList();
        long from = whole.stream().mapToLong(log -> log.submit(0)).max().orElseThrow();
        long to = whole.stream()
                .mapToLong(log -> log.submit(log.size() - 1))
                .min()
                .orElseThrow();
        List<JobLog> apart =
                whole.stream().map(log -> merged(List.of(log), from, to)).toList();
        if (to <= from || apart.stream().anyMatch(log -> log.size() == 0)) {
            throw new ParameterException(
                    spec.commandLine(), "CSV: no common period (expected: traces that overlap in time)");
        }
        JobLog pooled = merged(apart, from, to);
        double demand = IntStream.range(0, pooled.size())
                        .mapToDouble(job ->
                                (double) pooled.processors(job) * Math.min(pooled.run(job), to - pooled.submit(job)))
                        .sum()
                / (to - from);
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                Locale.ROOT,
                "%d jobs in %.1f days ask for %.0f GPUs on average%n",
                pooled.size(),
                (to - from) / 86_400.0,
                demand);
        for (int minutes : waits) {
            int own = 0;
            double waited = 0;
            for (JobLog log : apart) {
                int gpus = fewestGpus(log, 60.0 * minutes);
                own += gpus;
                waited += meanWait(log, gpus) * log.size() / pooled.size();
            }
            int shared = fewestGpus(pooled, waited);
            out.printf(
                    Locale.ROOT,
                    "apart: %d GPUs, load %.1f %%, wait %.0f s; pooled: %d GPUs, load %.1f %%, wait %.0f s; %+.0f %% work for each GPU%n",
                    own,
                    100 * demand / own,
                    waited,
                    shared,
                    100 * demand / shared,
                    meanWait(pooled, shared),
                    100.0 * own / shared - 100);
        }
    }

    private static JobLog merged(List<JobLog> logs, long from, long to) {
        JobLog.Builder all = new JobLog.Builder();
        logs.forEach(log -> IntStream.range(0, log.size())
                .filter(job -> log.submit(job) >= from && log.submit(job) <= to)
                .forEach(job -> all.add(
                        log.submit(job), log.run(job), log.requested(job), log.processors(job), log.user(job))));
        return all.build();
    }

    private static int fewestGpus(JobLog log, double waitSeconds) {
        int tooFew = log.processorsMax() - 1;
        int enough = GPUS_MAX;
        while (enough - tooFew > 1) {
            int gpus = (enough + tooFew) / 2;
            if (meanWait(log, gpus) <= waitSeconds) {
                enough = gpus;
            } else {
                tooFew = gpus;
            }
        }
        return enough;
    }

    private static double meanWait(JobLog log, int gpus) {
        return new BatchReplay(
                        new ReplaySetting(QueueOrder.AREA, Backfill.EASY, EventOrder.TOGETHER, gpus),
                        log,
                        Progress.unseen())
                .play()
                .outcome()
                .waitSeconds();
    }
}
