package io.surestate.cli.slurm.step;

import io.surestate.api.Words;
import io.surestate.cli.CliException;
import io.surestate.cli.input.Values;
import io.surestate.cli.slurm.batch.Gres;
import io.surestate.cli.slurm.batch.SlurmOptions;
import io.surestate.cli.slurm.batch.TaskCounts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a step needs of its job's allocation.
 *
 * @param candidates the nodes that it may use
 * @param tasks how many run on each node that it uses
 * @param gpusPerTask GPUs that only one task sees; 0 = none
 * @param gpusPerNode GPUs that the tasks of a node share; 0 = they see all and reserve none
 */
record StepRequest(
        List<JobAllocation.Host> candidates, List<Integer> tasks, int cpusPerTask, int gpusPerTask, int gpusPerNode) {
    static StepRequest of(SlurmOptions options, JobAllocation job) {
        List<JobAllocation.Host> candidates = candidates(options, job.hosts());
        Optional<Integer> requested =
                options.get("nodes", (option, text) -> Values.count(option, text.replaceFirst("-[0-9]+$", ""), 1));
        int available = requested.orElse(candidates.size());
        if (available == 0 || available > candidates.size()) {
            throw Values.bad(
                    "--nodes",
                    Integer.toString(available),
                    "1 or more of the " + candidates.size() + " that this step can use");
        }
        Optional<Integer> perNode = options.count("ntasks-per-node");
        int tasks = options.count("ntasks")
                .or(() -> perNode.map(each -> Values.count("--ntasks", Long.toString((long) each * available), 1)))
                .orElse(candidates.stream()
                        .limit(available)
                        .mapToInt(JobAllocation.Host::tasks)
                        .sum());
        int needed = perNode.map(each -> Values.divideUp(tasks, each)).orElse(available);
        if (needed > available) {
            throw Values.bad(
                    "--ntasks",
                    Integer.toString(tasks),
                    "no more than --ntasks-per-node on " + Words.counted(available, "node"));
        }
        int nodes = Math.min(tasks, requested.orElse(needed));
        int most = Values.divideUp(tasks, nodes);
        int cpus = candidates.stream().mapToInt(JobAllocation.Host::cpus).min().orElseThrow();
        // Where nodes differ, the most that enough of them have.
        int gpus =
                candidates.stream().mapToInt(JobAllocation.Host::gpus).sorted().toArray()[candidates.size() - nodes];
        int inherited = Stream.of("SRUN_CPUS_PER_TASK", "SLURM_CPUS_PER_TASK")
                .map(job::variable)
                .filter(text -> text.matches("[0-9]{1,6}"))
                .findFirst()
                .map(Integer::valueOf)
                .orElse(1);
        int cpusPerTask = options.count("cpus-per-task").orElse(Math.max(1, Math.min(inherited, cpus / most)));
        int gpusPerNode = gpus(options, "gpus-per-node")
                .or(() -> options.get("gres", Gres::parse).map(Gres::gpus))
                .orElse(Values.divideUp(gpus(options, "gpus").orElse(0), nodes));
        int gpusPerTask = gpus(options, "gpus-per-task")
                .or(() -> options.get("gpu-bind").flatMap(Gres::boundPerTask))
                .orElseGet(() -> gpusPerNode > 0 ? 0 : Math.min(gpus / most, inheritedGpusPerTask(job)));
        if (!options.has("overcommit")) {
            require("CPUs", (long) most * cpusPerTask, cpus);
        }
        long gpusNeeded = Math.max(gpusPerNode, (long) most * gpusPerTask);
        require("GPUs", gpusNeeded, gpus);
        return new StepRequest(
                candidates.stream().filter(host -> host.gpus() >= gpusNeeded).toList(),
                TaskCounts.distribute(tasks, nodes),
                cpusPerTask,
                gpusPerTask,
                gpusPerNode);
    }

    private static int inheritedGpusPerTask(JobAllocation job) {
        return Gres.boundPerTask(job.variable("SLURM_GPU_BIND"))
                .orElseGet(() -> Gres.gpus(Gres.parseGpus("SLURM_GPUS_PER_TASK", job.variable("SLURM_GPUS_PER_TASK"))));
    }

    private static List<JobAllocation.Host> candidates(SlurmOptions options, List<JobAllocation.Host> hosts) {
        Set<String> wanted = Set.copyOf(options.hosts("nodelist"));
        Set<String> excluded = Set.copyOf(options.hosts("exclude"));
        for (String name : wanted) {
            if (hosts.stream().noneMatch(host -> host.isIn(List.of(name)))) {
                throw Values.bad("--nodelist", name, "nodes of this job");
            }
        }
        return hosts.stream()
                .skip(options.get("relative", (option, text) -> Values.count(option, text, 0))
                        .orElse(0))
                .filter(host -> (wanted.isEmpty() || host.isIn(wanted)) && !host.isIn(excluded))
                .toList();
    }

    private static Optional<Integer> gpus(SlurmOptions options, String name) {
        return options.get(name, Gres::parseGpus).map(Gres::gpus);
    }

    private static void require(String what, long needed, int held) {
        if (needed > held) {
            throw CliException.usage(what + " per node: " + needed + " (expected: at most the job's " + held + ")");
        }
    }

    StepRequest onFirstCandidates() {
        return new StepRequest(candidates.subList(0, tasks.size()), tasks, cpusPerTask, gpusPerTask, gpusPerNode);
    }

    int gpusFor(int tasksOnNode) {
        return Math.max(gpusPerNode, tasksOnNode * gpusPerTask);
    }
}
