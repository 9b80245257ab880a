package io.surestate.slurm.batch;

import io.surestate.api.v1.NodeUsage;
import io.surestate.command.input.Values;
import io.surestate.command.script.Gres;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Describes what an sbatch job holds on each of its nodes. All shares are equal, and sized for the node with the most tasks.
 *
 * @param tasks counts the tasks of the whole job
 * @param memoryBytes is 0 if no memory was requested
 */
record NodeShare(int nodes, int tasks, int cpus, long memoryBytes, List<Gres> gres) {
    private static final int COUNT_MAX = 1_000_000;
    private static final Pattern NODES = Pattern.compile("([0-9]{1,9}[kK]?)(?:-([0-9]{1,9}[kK]?))?");

    /**
     * Takes as many nodes of a range as are free now, and otherwise the fewest on which the job fits. Without {@code --nodes}, it takes
     * at least the partition's minimum.
     */
    static NodeShare of(SlurmOptions options, Supplier<List<NodeUsage>> nodes, int partitionMin) {
        if (Distribution.of(options).isArbitrary()) {
            return ofHostList(options);
        }
        Optional<Integer> tasks = options.count(JobOption.NTASKS);
        int needed = tasks.flatMap(
                        all -> options.count(JobOption.NTASKS_PER_NODE).map(each -> Values.divideUp(all, each)))
                .orElse(1);
        int gpus = Gres.gpus(gpus(options, JobOption.GPUS));
        int gpusPerNode = Gres.gpus(gpusPerNode(options));
        if (gpusPerNode > 0) {
            needed = Math.max(needed, Values.divideUp(gpus, gpusPerNode));
        }
        int min = Math.max(
                needed,
                nodes(options, 1).orElse(options.hosts(JobOption.NODELIST).size()));
        int max = nodes(options, 2).orElse(Math.max(min, tasks.orElse(gpus)));
        if (min > max) {
            throw Values.bad(
                    "--nodes",
                    options.get(JobOption.NODES).orElse(""),
                    "at least " + min + " for these tasks and GPUs");
        }
        int floor = options.has(JobOption.NODES) ? 1 : partitionMin;
        int most = Math.max(floor, Math.min(max, tasks.orElse(max)));
        int fewest = Math.max(floor, Math.min(min, most));
        boolean overcommits = options.has(JobOption.OVERCOMMIT);
        IntFunction<NodeShare> sized = count -> on(count, options, overcommits);
        if (fewest == most) {
            // The nodes cannot change the result, so they are not fetched.
            return sized.apply(fewest);
        }
        List<NodeUsage> cluster = nodes.get();
        int possible = Math.min(most, cluster.size());
        boolean widest = options.has(JobOption.NODES) && !options.has(JobOption.USE_MIN_NODES);
        Stream<NodeShare> free = IntStream.iterate(widest ? possible : 0, count -> count > fewest, count -> count - 1)
                .mapToObj(sized)
                .filter(share -> cluster.stream().filter(share::isFreeOn).count() >= share.nodes());
        Stream<NodeShare> fitting = IntStream.rangeClosed(fewest, possible)
                .mapToObj(sized)
                .filter(share -> cluster.stream().filter(share::fits).count() >= share.nodes());
        return Stream.concat(free, fitting).findFirst().orElseGet(() -> sized.apply(fewest));
    }

    /** Every node gets the share of the one that the list names most often. */
    private static NodeShare ofHostList(SlurmOptions options) {
        Map<String, Long> counts = options.hostsInOrder(JobOption.NODELIST).stream()
                .collect(Collectors.groupingBy(host -> host, Collectors.counting()));
        SlurmOptions even = new SlurmOptions(options.syntax());
        even.putAll(options);
        even.put(JobOption.NTASKS, Long.toString(Collections.max(counts.values()) * counts.size()));
        return on(counts.size(), even, options.has(JobOption.OVERCOMMIT));
    }

    /** Returns the lower (1) or upper (2) bound of {@code --nodes}. */
    private static Optional<Integer> nodes(SlurmOptions options, int bound) {
        return options.get(JobOption.NODES, (option, text) -> {
            Matcher range = NODES.matcher(text);
            if (!range.matches()) {
                throw Values.bad(option, text, "a number, or a range such as 2-4");
            }
            String count = Objects.requireNonNullElse(range.group(bound), range.group(1));
            long nodes = count.matches(".*[kK]")
                    ? Long.parseLong(count.replaceAll("[kK]", "")) << 10
                    : Long.parseLong(count);
            if (nodes > COUNT_MAX) {
                throw Values.bad(option, text, "at most " + COUNT_MAX)
                        .inSlurm("More processors requested than permitted");
            }
            return Values.count(option, Long.toString(nodes), 1);
        });
    }

    /**
     * Returns the share of each node if the job has this many.
     *
     * @param overcommitted whether the tasks of a node share the CPUs of one
     */
    private static NodeShare on(int nodes, SlurmOptions options, boolean overcommitted) {
        List<Gres> total = gpus(options, JobOption.GPUS);
        List<Gres> perTask = gpus(options, JobOption.GPUS_PER_TASK);
        List<Gres> gres = new ArrayList<>(gpusPerNode(options));
        if (gres.isEmpty()) {
            total.forEach(gpu -> gres.add(gpu.withCount(Values.divideUp(gpu.count(), nodes))));
        }
        int tasks = tasks(options, nodes, total.isEmpty() ? (long) nodes * Gres.gpus(gres) : Gres.gpus(total));
        int tasksPerNode = Values.divideUp(tasks, nodes);
        if (Gres.gpus(gres) < (long) Gres.gpus(perTask) * tasksPerNode) {
            gres.clear();
            perTask.forEach(gpu -> gres.add(gpu.withCount(gpu.count() * tasksPerNode)));
        }
        int gpus = Gres.gpus(gres);
        options.get(JobOption.GRES, Gres::parse).orElse(List.of()).stream()
                .filter(other -> !other.isGpu())
                .forEach(gres::add);
        long forTasks = (overcommitted ? 1L : tasksPerNode)
                * options.count(JobOption.CPUS_PER_TASK).orElse(1);
        long forGpus = (long) gpus * options.count(JobOption.CPUS_PER_GPU).orElse(0);
        int cpus = Values.count(
                "CPUs per node",
                Long.toString(Math.max(
                        Math.max(forTasks, forGpus),
                        options.count(JobOption.MINCPUS).orElse(1))),
                1);
        // The sum is in floating point, so that absurd sizes saturate and are refused by the server.
        double memory = bytes(options, JobOption.MEM)
                + bytes(options, JobOption.MEM_PER_CPU) * cpus
                + bytes(options, JobOption.MEM_PER_GPU) * gpus;
        return new NodeShare(nodes, tasks, cpus, (long) memory, List.copyOf(gres));
    }

    private static int tasks(SlurmOptions options, int nodes, long gpus) {
        int gpusPerTask = Gres.gpus(gpus(options, JobOption.GPUS_PER_TASK));
        long tasks = options.count(JobOption.NTASKS)
                .map(Integer::longValue)
                .or(() -> options.count(JobOption.NTASKS_PER_NODE).map(each -> (long) each * nodes))
                .or(() -> options.count(JobOption.NTASKS_PER_GPU).map(each -> each * gpus))
                .orElse(options.has(JobOption.GPUS) && gpusPerTask > 0 ? gpus / gpusPerTask : nodes);
        return Values.count("--ntasks", Long.toString(Math.max(nodes, tasks)), 1);
    }

    private static double bytes(SlurmOptions options, Option option) {
        return options.get(option, Values::bytes).orElse(0L).doubleValue();
    }

    private static List<Gres> gpus(SlurmOptions options, Option option) {
        return options.get(option, Gres::parseGpus).orElse(List.of());
    }

    private static List<Gres> gpusPerNode(SlurmOptions options) {
        return options
                .get(JobOption.GPUS_PER_NODE, Gres::parseGpus)
                .or(() -> options.get(JobOption.GRES, Gres::parse))
                .orElse(List.of())
                .stream()
                .filter(Gres::isGpu)
                .toList();
    }

    long millicores() {
        return cpus * 1_000L;
    }

    private boolean isFreeOn(NodeUsage node) {
        return node.getCpuMillicoresFree() >= millicores()
                && node.getMemoryBytesFree() >= memoryBytes
                && node.getDevicesFree() >= Gres.gpus(gres);
    }

    boolean fits(NodeUsage node) {
        return node.getCpuMillicoresTotal() >= millicores()
                && node.getMemoryBytesTotal() >= memoryBytes
                && node.getDevicesTotal() >= Gres.gpus(gres);
    }
}
