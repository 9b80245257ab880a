package io.surestate.sim.site;

import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The recorded and the replayed figures of all jobs, or of one partition or account. Both cover only the jobs that ran in the replay.
 *
 * @param kind {@code all}, {@code partition} or {@code account}
 * @param notRun jobs that the replay refused or could not place
 */
public record Comparison(String kind, String name, int jobs, int notRun, Figures recorded, Figures replayed) {
    /**
     * Waits are in seconds.
     *
     * @param cpuUtilization of the partition's nodes, or else of all, from the first arrival to the last
     */
    public record Figures(double meanWait, double p95Wait, double cpuUtilization, double gpuUtilization) {}

    private record Window(long from, long to) {
        /** The part of it that a run takes. */
        double share(long start, long run) {
            return Math.max(0, Math.min(to, start + run) - Math.max(from, start)) / (double) (to - from);
        }
    }

    /** The line of all jobs, then those of the partitions, then those of the accounts. */
    public static List<Comparison> of(List<ReplayedJob> jobs, List<NodeSpec> nodes) {
        LongSummaryStatistics arrivals =
                jobs.stream().mapToLong(job -> job.recorded().eligible()).summaryStatistics();
        long lastEnd = jobs.stream()
                .mapToLong(job -> job.recorded().start() + job.recorded().run())
                .max()
                .orElseThrow();
        Window window = new Window(
                arrivals.getMin(),
                arrivals.getMax() > arrivals.getMin() ? arrivals.getMax() : Math.max(lastEnd, arrivals.getMin() + 1));
        List<Comparison> lines = new ArrayList<>(List.of(line("all", "", jobs, nodes, window)));
        by(jobs, RecordedJob::partition).forEach((name, own) -> {
            List<NodeSpec> members = nodes.stream()
                    .filter(node -> node.getJobClassesList().contains(name))
                    .toList();
            lines.add(line("partition", name, own, members.isEmpty() ? nodes : members, window));
        });
        by(jobs, RecordedJob::account).forEach((name, own) -> lines.add(line("account", name, own, nodes, window)));
        return lines;
    }

    private static Map<String, List<ReplayedJob>> by(List<ReplayedJob> jobs, Function<RecordedJob, String> key) {
        return jobs.stream()
                .collect(Collectors.groupingBy(job -> key.apply(job.recorded()), TreeMap::new, Collectors.toList()));
    }

    private static Comparison line(
            String kind, String name, List<ReplayedJob> all, List<NodeSpec> nodes, Window window) {
        List<ReplayedJob> ran =
                all.stream().filter(job -> job.firstStart().isPresent()).toList();
        ToLongFunction<ReplayedJob> recorded = job -> job.recorded().start();
        return new Comparison(
                kind,
                name,
                all.size(),
                all.size() - ran.size(),
                figures(ran, recorded, recorded, nodes, window),
                figures(ran, job -> job.firstStart().orElseThrow(), ReplayedJob::lastStart, nodes, window));
    }

    private static Figures figures(
            List<ReplayedJob> jobs,
            ToLongFunction<ReplayedJob> firstStart,
            ToLongFunction<ReplayedJob> lastStart,
            List<NodeSpec> nodes,
            Window window) {
        double[] waits = jobs.stream()
                .mapToDouble(
                        job -> (firstStart.applyAsLong(job) - job.recorded().eligible()) / 1e3)
                .sorted()
                .toArray();
        double cpus = 0;
        double gpus = 0;
        for (ReplayedJob job : jobs) {
            double share =
                    window.share(lastStart.applyAsLong(job), job.recorded().run());
            cpus += share * job.recorded().cpus();
            gpus += share * job.recorded().gpus();
        }
        int cores = nodes.stream()
                .flatMap(node -> node.getNumaList().stream())
                .mapToInt(NumaNode::getCoreIdsCount)
                .sum();
        int devices = nodes.stream().mapToInt(NodeSpec::getDevicesCount).sum();
        return new Figures(
                Arrays.stream(waits).average().orElse(0),
                waits.length == 0 ? 0 : waits[(int) Math.ceil(0.95 * waits.length) - 1],
                cpus / Math.max(1, cores),
                gpus / Math.max(1, devices));
    }
}
