package io.surestate.slurm.step;

import com.google.common.primitives.Ints;
import io.surestate.api.step.StepDemand;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.command.script.Gres;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Describes what a step needs of its job's allocation.
 *
 * @param candidates the nodes that it may use
 * @param ranks has the ranks of each node that it uses
 * @param gpusPerTask counts the GPUs that only one task sees, and may be 0
 * @param gpusPerNode counts the GPUs that the tasks of a node share; with 0, they see all and reserve none
 * @param npus counts the job's NPUs on a node if the step takes some of them in the place of GPUs, and is 0 otherwise
 */
record StepRequest(
        List<JobAllocation.Host> candidates,
        List<List<Integer>> ranks,
        int cpusPerTask,
        int gpusPerTask,
        int gpusPerNode,
        int npus) {
    static StepRequest of(SlurmOptions options, JobAllocation job) {
        RankLayout layout = RankLayout.of(options, job);
        List<JobAllocation.Host> candidates = layout.candidates();
        int nodes = layout.ranks().size();
        int most = layout.ranks().stream().mapToInt(List::size).max().orElseThrow();
        int cpus = candidates.stream().mapToInt(JobAllocation.Host::cpus).min().orElseThrow();
        // Where nodes differ, this is the most GPUs that enough of them have.
        int gpus =
                candidates.stream().mapToInt(JobAllocation.Host::gpus).sorted().toArray()[candidates.size() - nodes];
        int inherited = Stream.of("SRUN_CPUS_PER_TASK", "SLURM_CPUS_PER_TASK")
                .map(job::variable)
                .filter(text -> text.matches("[0-9]{1,6}"))
                .findFirst()
                .map(Integer::valueOf)
                .orElse(1);
        int cpusPerTask = options.count(JobOption.CPUS_PER_TASK).orElse(Math.max(1, Math.min(inherited, cpus / most)));
        int gpusPerNode = gpus(options, JobOption.GPUS_PER_NODE)
                .or(() -> options.get(JobOption.GRES, Gres::parse).map(Gres::gpus))
                .orElse(Values.divideUp(gpus(options, JobOption.GPUS).orElse(0), nodes));
        int gpusPerTask = gpus(options, JobOption.GPUS_PER_TASK)
                .or(() -> options.get(JobOption.GPU_BIND).flatMap(Gres::boundPerTask))
                .orElseGet(() -> gpusPerNode > 0 ? 0 : Math.min(gpus / most, inheritedGpusPerTask(job)));
        if (!options.has(JobOption.OVERCOMMIT)) {
            require("CPUs", (long) most * cpusPerTask, cpus);
        }
        long gpusNeeded = Math.max(gpusPerNode, (long) most * gpusPerTask);
        require("GPUs", gpusNeeded, gpus);
        int npus = Values.list(job.variable("SURESTATE_NPU_IDS")).size();
        long npusWanted = options.get(JobOption.GRES, Gres::parse).orElse(List.of()).stream()
                .filter(gres -> gres.name().equals("npu"))
                .mapToLong(Gres::count)
                .sum();
        if (gpus == 0 && npusWanted > 0 && npusWanted < npus) {
            return new StepRequest(candidates, layout.ranks(), cpusPerTask, 0, (int) npusWanted, npus);
        }
        return new StepRequest(
                candidates.stream().filter(host -> host.gpus() >= gpusNeeded).toList(),
                layout.ranks(),
                cpusPerTask,
                gpusPerTask,
                gpusPerNode,
                0);
    }

    private static int inheritedGpusPerTask(JobAllocation job) {
        return Gres.boundPerTask(job.variable("SLURM_GPU_BIND"))
                .orElseGet(() -> Gres.gpus(Gres.parseGpus("SLURM_GPUS_PER_TASK", job.variable("SLURM_GPUS_PER_TASK"))));
    }

    private static Optional<Integer> gpus(SlurmOptions options, Option option) {
        return options.get(option, Gres::parseGpus).map(Gres::gpus);
    }

    private static void require(String what, long needed, int held) {
        if (needed > held) {
            throw CliException.usage(what + " per node: " + needed + " (expected: at most the job's " + held + ")")
                    .inSlurm(
                            what.equals("CPUs")
                                    ? "Unable to create step: More processors requested than permitted"
                                    : "");
        }
    }

    StepRequest onFirstCandidates() {
        return new StepRequest(candidates.subList(0, ranks.size()), ranks, cpusPerTask, gpusPerTask, gpusPerNode, npus);
    }

    /** Returns how many tasks run on each node that it uses. */
    List<Integer> tasks() {
        return ranks.stream().map(List::size).toList();
    }

    int gpusFor(int tasksOnNode) {
        return Math.max(gpusPerNode, tasksOnNode * gpusPerTask);
    }

    /** Returns what the owner of the job's slots must know of it. */
    StepDemand.Part demand() {
        List<StepDemand.Need> needs = runs(tasks(), Integer::equals).stream()
                .map(run -> new StepDemand.Need(
                        run.size(), Ints.saturatedCast((long) run.get(0) * cpusPerTask), gpusFor(run.get(0))))
                .toList();
        List<StepDemand.Nodes> nodes = new ArrayList<>();
        for (List<JobAllocation.Host> run : runs(
                candidates,
                (host, next) -> next.index() == host.index() + 1
                        && next.group().equals(host.group())
                        && next.cpus() == host.cpus()
                        && next.gpus() == host.gpus())) {
            JobAllocation.Host first = run.get(0);
            nodes.add(new StepDemand.Nodes(
                    first.index(),
                    run.size(),
                    first.group(),
                    first.task(),
                    first.cpus(),
                    Math.max(first.gpus(), npus)));
        }
        return new StepDemand.Part(needs, nodes);
    }

    private static <T> List<List<T>> runs(List<T> items, BiPredicate<T, T> continues) {
        List<List<T>> runs = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= items.size(); end++) {
            if (end == items.size() || !continues.test(items.get(end - 1), items.get(end))) {
                runs.add(items.subList(start, end));
                start = end;
            }
        }
        return runs;
    }
}
