package io.surestate.sim.site;

import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The recorded and the replayed figures of all jobs, or of one partition or account. Both cover only the jobs that ran in the replay.
 *
 * @param kind {@code all}, {@code partition}, {@code account} or {@code qos}
 * @param notRun jobs that the replay refused or could not place
 */
public record Comparison(String kind, String name, int jobs, int notRun, Figures recorded, Figures replayed) {
    /**
     * Waits are in seconds.
     *
     * @param cpuUtilization of the partition's nodes, or else of all, within the window
     */
    public record Figures(double meanWait, double p95Wait, double cpuUtilization, double gpuUtilization) {}

    private record Window(long from, long to) {
        /** The part of it that a run takes. */
        double share(long start, long run) {
            return Math.max(0, Math.min(to, start + run) - Math.max(from, start)) / (double) (to - from);
        }
    }

    /** Returns the line of all jobs, then those of the partitions, then those of the accounts. */
    public static List<Comparison> of(Recording recording, List<ReplayedJob> jobs, List<NodeSpec> nodes) {
        Window window = new Window(recording.fromMillis(), recording.toMillis());
        List<ReplayedJob> started = started(jobs);
        List<Comparison> lines = new ArrayList<>(List.of(line("all", "", started, nodes, window)));
        by(started, RecordedJob.Owner::partition)
                .forEach((name, own) -> lines.add(line("partition", name, own, nodesOf(name, nodes), window)));
        by(started, RecordedJob.Owner::account)
                .forEach((name, own) -> lines.add(line("account", name, own, nodes, window)));
        return lines;
    }

    /** Returns the same lines, and then those of the QOS. */
    static List<Comparison> withQos(Recording recording, List<ReplayedJob> jobs, List<NodeSpec> nodes) {
        List<Comparison> lines = new ArrayList<>(of(recording, jobs, nodes));
        by(started(jobs), RecordedJob.Owner::qos)
                .forEach((name, own) -> lines.add(
                        line("qos", name, own, nodes, new Window(recording.fromMillis(), recording.toMillis()))));
        return lines.stream()
                .filter(line -> line.kind.equals("all") || !line.name.isEmpty())
                .toList();
    }

    /** Returns the first of these lines, with the mean of the replayed figures of all. */
    static Comparison mean(List<Comparison> runs) {
        ToDoubleFunction<ToDoubleFunction<Figures>> mean = figure -> runs.stream()
                .map(Comparison::replayed)
                .mapToDouble(figure)
                .average()
                .orElseThrow();
        Comparison first = runs.get(0);
        return new Comparison(
                first.kind,
                first.name,
                first.jobs,
                first.notRun,
                first.recorded,
                new Figures(
                        mean.applyAsDouble(Figures::meanWait),
                        mean.applyAsDouble(Figures::p95Wait),
                        mean.applyAsDouble(Figures::cpuUtilization),
                        mean.applyAsDouble(Figures::gpuUtilization)));
    }

    boolean covers(RecordedJob.Owner owner) {
        return name.equals(
                switch (kind) {
                    case "partition" -> owner.partition();
                    case "account" -> owner.account();
                    case "qos" -> owner.qos();
                    default -> "";
                });
    }

    private static List<ReplayedJob> started(List<ReplayedJob> jobs) {
        return jobs.stream().filter(job -> job.recorded().started()).toList();
    }

    /** A partition that the rules do not have may use all nodes. */
    static List<NodeSpec> nodesOf(String partition, List<NodeSpec> nodes) {
        List<NodeSpec> members = nodes.stream()
                .filter(node -> node.getJobClassesList().contains(partition))
                .toList();
        return members.isEmpty() ? nodes : members;
    }

    static Map<String, List<ReplayedJob>> by(List<ReplayedJob> jobs, Function<RecordedJob.Owner, String> key) {
        return jobs.stream()
                .collect(Collectors.groupingBy(
                        job -> key.apply(job.recorded().owner()), TreeMap::new, Collectors.toList()));
    }

    private static Comparison line(
            String kind, String name, List<ReplayedJob> all, List<NodeSpec> nodes, Window window) {
        List<ReplayedJob> ran = all.stream().filter(ReplayedJob::ran).toList();
        List<ReplayedJob> counted = all.stream()
                .filter(job -> job.recorded().start() >= window.from())
                .toList();

        return new Comparison(
                kind,
                name,
                counted.size(),
                (int) counted.stream().filter(job -> !job.ran()).count(),
                figures(ran.stream().map(ReplayedJob::asRecorded).toList(), nodes, window),
                figures(ran, nodes, window));
    }

    private static Figures figures(List<ReplayedJob> jobs, List<NodeSpec> nodes, Window window) {

        double[] waits = jobs.stream()
                .filter(job -> job.recorded().start() >= window.from())
                .mapToDouble(job -> job.waitMillis() / 1e3)
                .sorted()
                .toArray();
        double cpus = 0;
        double gpus = 0;
        for (ReplayedJob job : jobs) {
            double share = window.share(job.lastStart(), job.runMillis());
            cpus += share * job.recorded().request().cpus();
            gpus += share * job.recorded().request().gpus();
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
