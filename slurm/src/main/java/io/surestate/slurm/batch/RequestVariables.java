package io.surestate.slurm.batch;

import io.surestate.api.StepProtocol;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Chooses the variables by which a job learns what was requested for it. The agent adds those that describe its allocation. */
final class RequestVariables {
    /** The values of these options are repeated as they were given. */
    private static final List<Option> REPEATED = List.of(
            JobOption.NTASKS_PER_NODE,
            JobOption.NTASKS_PER_GPU,
            JobOption.CPUS_PER_TASK,
            JobOption.CPUS_PER_GPU,
            JobOption.GPUS,
            JobOption.GPUS_PER_NODE,
            JobOption.GPUS_PER_TASK,
            JobOption.GPU_BIND);

    private RequestVariables() {}

    static Map<String, String> of(SlurmOptions options, NodeShare share, String name, Submitter submitter) {
        Map<String, String> env = new TreeMap<>(Distribution.of(options).variables());
        env.put("SLURM_JOB_NAME", name);
        Segments.addVariable(options, env);
        env.put("SLURM_SUBMIT_HOST", submitter.host());
        env.put("SLURM_JOB_PARTITION", options.get(JobOption.PARTITION).orElse("all"));
        env.put("SLURM_TASKS_PER_NODE", TaskCounts.format(TaskCounts.distribute(share.tasks(), share.nodes())));
        if (share.tasks() > share.nodes() || options.has(JobOption.NTASKS) || options.has(JobOption.NTASKS_PER_NODE)) {
            env.put("SLURM_NTASKS", Integer.toString(share.tasks()));
            env.put("SLURM_NPROCS", Integer.toString(share.tasks()));
        }
        REPEATED.forEach(option -> options.get(option).ifPresent(value -> env.put(option.asVariable("SLURM_"), value)));
        List.of(JobOption.QOS, JobOption.DEPENDENCY)
                .forEach(option ->
                        options.get(option).ifPresent(value -> env.put(option.asVariable("SLURM_JOB_"), value)));
        Map.of(JobOption.MEM, "NODE", JobOption.MEM_PER_CPU, "CPU", JobOption.MEM_PER_GPU, "GPU")
                .forEach((option, unit) -> options.get(option, Values::bytes)
                        .ifPresent(bytes -> env.put("SLURM_MEM_PER_" + unit, Long.toString(bytes / Values.MEBIBYTE))));
        if (Distribution.of(options).isArbitrary()) {
            env.put(Distribution.HOSTS_VARIABLE, String.join(",", options.hostsInOrder(JobOption.NODELIST)));
        }
        if (options.has(JobOption.OVERCOMMIT)) {
            env.put("SLURM_OVERCOMMIT", "1");
        }
        if (options.has(JobOption.SRUN_JOB.ifDeclared())) {
            env.put(StepProtocol.SRUN_JOB_VARIABLE, "1");
        } else {
            // srun then exports no more than sbatch did.
            options.get(JobOption.EXPORT).ifPresent(items -> env.put("SLURM_EXPORT_ENV", items));
        }
        return env;
    }
}
