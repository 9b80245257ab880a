package io.surestate.slurm.batch;

import io.surestate.command.input.Submitter;
import io.surestate.command.script.CpuFrequencies;
import io.surestate.command.script.Gres;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks the options of sbatch and srun that have no counterpart. Those that only tune or account for a job are ignored with a
 * warning. Those without which it would compute something else are refused.
 */
final class UnsupportedOptions {
    /** Slurm derives the number of tasks from these if nothing else gives it. */
    private static final List<Option> TASKS_BY_SOCKET = List.of(
            JobOption.SOCKETS_PER_NODE,
            JobOption.CORES_PER_SOCKET,
            JobOption.EXTRA_NODE_INFO,
            JobOption.NTASKS_PER_SOCKET);

    private UnsupportedOptions() {}

    static void check(SlurmOptions options, Submitter submitter) {
        options.given().stream().filter(Option::isRefused).forEach(option -> options.refuse(option, advice(option)));
        new ContainerOptions(options, submitter).check();
        if (Stream.of(JobOption.NTASKS, JobOption.NTASKS_PER_NODE, JobOption.NTASKS_PER_GPU)
                .noneMatch(options::has)) {
            TASKS_BY_SOCKET.forEach(option -> options.refuse(option, "only with --ntasks or --ntasks-per-node"));
        }
        if (Distribution.of(options).bindsCpus()) {
            submitter.warn("tasks are not bound to CPUs, ignored: what follows the colon in --distribution");
        }
        boolean nearest = options.list(JobOption.GPU_BIND).contains("closest");
        if (!nearest
                && options.get(JobOption.GPU_BIND)
                        .filter(text -> !text.matches("(verbose,)?none")
                                && Gres.boundPerTask(text).isEmpty())
                        .isPresent()) {
            options.refuse(JobOption.GPU_BIND, "none, per_task:N or single:1");
        }
        List<String> names = options.given().stream()
                .filter(option -> option.isIgnored() || (nearest && option == JobOption.GPU_BIND))
                .filter(option -> option != JobOption.CPU_FREQ
                        || options.get(option).flatMap(CpuFrequencies::ofSlurm).isEmpty())
                .map(Option::name)
                .toList();
        if (!names.isEmpty()) {
            submitter.warn("no counterpart in Surestate, ignored: --" + String.join(", --", names));
        }
    }

    private static String advice(Option option) {
        return "none, since it has no counterpart and the result depends on it"
                + option.advice().map(text -> "; " + text).orElse("");
    }
}
