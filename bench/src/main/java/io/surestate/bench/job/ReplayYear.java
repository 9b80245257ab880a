package io.surestate.bench.job;

import io.surestate.bench.harness.IntegerArgument;
import io.surestate.manifest.hardware.HardwareSource;
import io.surestate.manifest.hardware.ImportedNodes;
import io.surestate.manifest.hardware.IncludeResolver;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.sim.site.Comparison;
import io.surestate.sim.site.RecordedJob;
import io.surestate.sim.site.Recording;
import io.surestate.sim.site.Site;
import io.surestate.sim.site.SiteReplay;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Times a replay on 400 nodes with eight GPUs. Of its synthetic jobs, a tenth take several nodes, and run times are log-normal. */
@Command(name = "ReplayYear", description = "Measure how fast so many jobs are replayed on 400 nodes at this load.")
public final class ReplayYear implements Callable<Integer> {

    private static final int NODES = 400;
    private static final long HOUR = 3_600_000;
    private static final int REPORT_JOBS = 10_000;

    /** A job has at most so many GPUs with the probability below. */
    private static final int[] GPUS = {1, 2, 4, 8, 16, 32, 64, 128};

    private static final double[] AT_MOST = {0.55, 0.67, 0.77, 0.91, 0.95, 0.98, 0.995, 1};

    @Parameters(
            index = "0",
            paramLabel = "JOBS",
            converter = IntegerArgument.Positive.class,
            description = "Jobs to replay.")
    private int count;

    @Parameters(
            index = "1",
            paramLabel = "PERCENT",
            converter = IntegerArgument.Positive.class,
            description = "The GPU time that they ask for, of that which there is.")
    private int percent;

    private final Random random = new Random(1);
    private long done;
    private long began;

    @Override
    public Integer call() {
        String conf = "NodeName=n[1-" + NODES + "] CPUs=64 RealMemory=512000 Gres=gpu:8\n";
        Site site = new Site(
                ImportedNodes.of(new HardwareSource("slurm.conf", conf, "", IncludeResolver.NONE)),
                List.of(),
                List.of(),
                true);
        Recording recording = Recording.untilLastArrival(jobs(), HOUR);
        began = System.nanoTime();
        SiteReplay replay = new SiteReplay(site, QueueOrder.AREA_LEARNED, Backfill.EASY, this::report);
        Comparison.Figures all = Comparison.of(recording, replay.play(recording), replay.nodes())
                .get(0)
                .replayed();
        System.out.printf(
                Locale.ROOT, "mean wait %.0f s, GPUs used %.1f %%%n", all.meanWait(), 100 * all.gpuUtilization());
        return 0;
    }

    private void report(long more) {
        done += more;
        if (done % REPORT_JOBS == 0 || done == count) {
            System.out.printf(
                    Locale.ROOT,
                    "%d jobs after %.1f s, and %.1f s of the replay's thread%n",
                    done,
                    (System.nanoTime() - began) / 1e9,
                    ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9);
        }
    }

    private List<RecordedJob> jobs() {
        Map<RecordedJob.Request, RecordedJob.Request> requests = new HashMap<>();
        List<RecordedJob.Owner> owners = IntStream.range(0, 200)
                .mapToObj(user -> new RecordedJob.Owner("u" + user, "a" + user % 20, "", ""))
                .toList();
        long[] runs = random.doubles(count)
                .mapToLong(any ->
                        Math.min(48 * HOUR, 5_000 + (long) (1_000 * Math.exp(7.9 + 1.6 * random.nextGaussian()))))
                .toArray();
        int[] gpus = random.doubles(count)
                .mapToInt(draw -> GPUS[
                        (int) Arrays.stream(AT_MOST)
                                .filter(share -> share < draw)
                                .count()])
                .toArray();
        double gap = IntStream.range(0, count)
                        .mapToDouble(job -> (double) runs[job] * gpus[job])
                        .average()
                        .orElseThrow()
                / (8 * NODES)
                * 100
                / percent;
        List<RecordedJob> jobs = new ArrayList<>();
        long time = HOUR;
        for (int job = 0; job < count; job++) {
            time += (long) (gap * random.nextExponential());
            long limit = HOUR
                    * Math.min(48, 2 * Long.highestOneBit(1 + (long) (runs[job] * random.nextDouble(1, 4) / HOUR)));
            RecordedJob.Request request = new RecordedJob.Request(
                    limit,
                    Math.max(1, gpus[job] / 8),
                    8L * gpus[job],
                    (60L << 30) * gpus[job],
                    gpus[job],
                    false,
                    false,
                    Optional.empty());
            jobs.add(new RecordedJob(
                    "",
                    owners.get(random.nextInt(owners.size())),
                    time,
                    time,
                    runs[job],
                    0,
                    requests.computeIfAbsent(request, first -> first)));
        }
        return jobs;
    }
}
