package io.surestate.slurm.step;

import io.surestate.api.StepProtocol;
import io.surestate.api.Words;
import io.surestate.command.input.Values;
import io.surestate.slurm.batch.Distribution;
import io.surestate.slurm.batch.TaskCounts;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Describes how many tasks a step has, and which ranks share a node. Pure.
 *
 * @param candidates the nodes that it may use
 * @param ranks has the ranks of each node that it uses
 */
record RankLayout(List<JobAllocation.Host> candidates, List<List<Integer>> ranks) {
    static RankLayout of(SlurmOptions options, JobAllocation job) {
        List<JobAllocation.Host> candidates = candidates(options, job.hosts());
        Distribution distribution = Distribution.of(options);
        if (distribution.isArbitrary()) {
            return ofHostList(options, candidates);
        }
        Optional<Integer> requested = options.get(
                        JobOption.NODES, (option, text) -> nodes(option, text, candidates.size()))
                .or(() -> changedByScript(job, job.hosts().size(), "SLURM_JOB_NUM_NODES", "SLURM_NNODES"));
        int available = requested.orElse(candidates.size());
        if (available == 0 || available > candidates.size()) {
            throw Values.bad(
                    "--nodes",
                    Integer.toString(available),
                    "1 or more of the " + candidates.size() + " that this step can use");
        }
        Optional<Integer> perNode = options.count(JobOption.NTASKS_PER_NODE);
        int tasks = options.count(JobOption.NTASKS)
                .or(() -> perNode.map(each -> Values.count("--ntasks", Long.toString((long) each * available), 1)))
                .orElseGet(() -> usualTasks(options, job, candidates.subList(0, available)));
        int needed = perNode.map(each -> Values.divideUp(tasks, each)).orElse(available);
        if (needed > available) {
            throw Values.bad(
                    "--ntasks",
                    Integer.toString(tasks),
                    "no more than --ntasks-per-node on " + Words.counted(available, "node"));
        }

        int capacity =
                candidates.stream().mapToInt(JobAllocation.Host::cpus).min().orElseThrow()
                        / options.count(JobOption.CPUS_PER_TASK).orElse(1);
        int filled = distribution.packs()
                ? Math.min(needed, Values.divideUp(tasks, Math.max(1, perNode.orElse(capacity))))
                : needed;
        int nodes = Math.min(tasks, requested.orElse(filled));
        List<Integer> counts = distribution.packs()
                ? packed(tasks, nodes, Math.max(Values.divideUp(tasks, nodes), perNode.orElse(capacity)))
                : TaskCounts.distribute(tasks, nodes);
        return new RankLayout(candidates, distribution.ranks(counts));
    }

    /** Returns the number of nodes. Of a range it takes as many as the step can use. */
    private static int nodes(String option, String text, int candidates) {
        String[] ends = text.split("-(?=[0-9]+$)", 2);
        int least = Values.count(option, ends[0], 1);
        return Math.max(least, Math.min(candidates, Values.count(option, ends[ends.length - 1], least)));
    }

    /** Returns the number of the job's tasks on these nodes, unless the script has set another number. */
    private static int usualTasks(SlurmOptions options, JobAllocation job, List<JobAllocation.Host> hosts) {
        Optional<Integer> fillingCpus = options.count(JobOption.CPUS_PER_TASK)
                .filter(cpus -> job.variable("SLURM_NTASKS").isEmpty())
                .map(cpus -> hosts.stream()
                        .mapToInt(host -> Math.max(1, host.cpus() / cpus))
                        .sum());
        int ofJob = job.hosts().stream().mapToInt(JobAllocation.Host::tasks).sum();
        // With a number of tasks, Slurm takes that for each node as a maximum.
        Optional<Integer> perNode = changedByScript(job, job.hosts().get(0).tasks(), "SLURM_NTASKS_PER_NODE")
                .filter(each -> job.variable("SLURM_NTASKS").isEmpty());
        return changedByScript(job, ofJob, "SLURM_NTASKS")
                .or(() -> perNode.map(
                        each -> Values.count("SLURM_NTASKS_PER_NODE", Long.toString((long) each * hosts.size()), 1)))
                .or(() -> fillingCpus)
                .orElse(hosts.stream().mapToInt(JobAllocation.Host::tasks).sum());
    }

    /** Within a step or a component, these variables describe that instead. */
    private static Optional<Integer> changedByScript(JobAllocation job, int allocated, String... variables) {
        if (Stream.of("SURESTATE_STEP", "SLURM_HET_SIZE", StepProtocol.SRUN_JOB_VARIABLE)
                .anyMatch(job.environment()::containsKey)) {
            return Optional.empty();
        }
        return Stream.of(variables)
                .filter(name -> !job.variable(name).isEmpty())
                .map(name -> Values.count(name, job.variable(name), 1))
                .filter(count -> count != allocated)
                .findFirst();
    }

    /** Each node gets at least one task. */
    private static List<Integer> packed(int tasks, int nodes, int capacity) {
        List<Integer> counts = new ArrayList<>();
        int left = tasks;
        for (int node = 0; node < nodes; node++) {
            counts.add(Math.min(capacity, left - (nodes - node - 1)));
            left -= counts.get(node);
        }
        return counts;
    }

    private static RankLayout ofHostList(SlurmOptions options, List<JobAllocation.Host> candidates) {
        List<String> names = options.hostsInOrder(JobOption.NODELIST);
        int tasks = options.count(JobOption.NTASKS).orElse(names.size());
        if (tasks > names.size()) {
            throw Values.bad("--ntasks", Integer.toString(tasks), "at most the " + names.size() + " hosts of the list");
        }
        Map<String, JobAllocation.Host> byName = new HashMap<>();
        candidates.forEach(
                host -> Stream.of(host.address(), host.name()).forEach(name -> byName.putIfAbsent(name, host)));
        Map<JobAllocation.Host, List<Integer>> ranks =
                new TreeMap<>(Comparator.comparingInt(JobAllocation.Host::index));
        for (int rank = 0; rank < tasks; rank++) {
            JobAllocation.Host host = byName.get(names.get(rank));
            if (host == null) {
                throw Values.bad("--nodelist", names.get(rank), "nodes that this step can use");
            }
            ranks.computeIfAbsent(host, first -> new ArrayList<>()).add(rank);
        }
        return new RankLayout(List.copyOf(ranks.keySet()), List.copyOf(ranks.values()));
    }

    private static List<JobAllocation.Host> candidates(SlurmOptions options, List<JobAllocation.Host> hosts) {
        Set<String> wanted = Set.copyOf(options.hosts(JobOption.NODELIST));
        Set<String> excluded = Set.copyOf(options.hosts(JobOption.EXCLUDE));
        for (String name : wanted) {
            if (hosts.stream().noneMatch(host -> host.isIn(List.of(name)))) {
                throw Values.bad("--nodelist", name, "nodes of this job");
            }
        }
        return hosts.stream()
                .skip(options.get(JobOption.RELATIVE, (option, text) -> Values.count(option, text, 0))
                        .orElse(0))
                .filter(host -> (wanted.isEmpty() || host.isIn(wanted)) && !host.isIn(excluded))
                .toList();
    }
}
