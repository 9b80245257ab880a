package io.surestate.slurm.batch;

import io.surestate.api.StepProtocol;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.slurm.SlurmMode;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Chooses the variables by which a job learns what was requested for it. The agent adds those that describe its allocation. */
final class RequestVariables {
    /** The values of these options are repeated as they were given. */
    private static final List<String> REPEATED = List.of(
            "ntasks-per-node",
            "ntasks-per-gpu",
            "cpus-per-task",
            "cpus-per-gpu",
            "gpus",
            "gpus-per-node",
            "gpus-per-task",
            "gpu-bind");

    private RequestVariables() {}

    static Map<String, String> of(
            SlurmOptions options, NodeShare share, String name, SlurmMode mode, Submitter submitter) {
        Map<String, String> env = new TreeMap<>(Distribution.of(options).variables());
        env.put("SLURM_JOB_NAME", name);
        Segments.addVariable(options, env);
        env.put("SLURM_SUBMIT_HOST", submitter.host());
        env.put("SLURM_JOB_PARTITION", options.get("partition").orElse("all"));
        env.put("SLURM_TASKS_PER_NODE", TaskCounts.format(TaskCounts.distribute(share.tasks(), share.nodes())));
        if (share.tasks() > share.nodes() || options.has("ntasks") || options.has("ntasks-per-node")) {
            env.put("SLURM_NTASKS", Integer.toString(share.tasks()));
            env.put("SLURM_NPROCS", Integer.toString(share.tasks()));
        }
        REPEATED.forEach(option ->
                options.get(option).ifPresent(value -> env.put(SbatchOptions.variable("SLURM_", option), value)));
        List.of("qos", "dependency")
                .forEach(option -> options.get(option)
                        .ifPresent(value -> env.put(SbatchOptions.variable("SLURM_JOB_", option), value)));
        Map.of("mem", "NODE", "mem-per-cpu", "CPU", "mem-per-gpu", "GPU")
                .forEach((option, unit) -> options.get(option, Values::bytes)
                        .ifPresent(bytes -> env.put("SLURM_MEM_PER_" + unit, Long.toString(bytes / Values.MEBIBYTE))));
        if (Distribution.of(options).isArbitrary()) {
            env.put(Distribution.HOSTS_VARIABLE, String.join(",", options.hostsInOrder("nodelist")));
        }
        if (options.has("overcommit")) {
            env.put("SLURM_OVERCOMMIT", "1");
        }
        if (options.has(SbatchJob.SRUN_JOB)) {
            env.put(StepProtocol.SRUN_JOB_VARIABLE, "1");
        } else if (mode.limitsStepsToExport()) {
            // srun then exports no more than sbatch did.
            options.get("export").ifPresent(items -> env.put("SLURM_EXPORT_ENV", items));
        }
        env.putAll(mode.jobVariables());
        return env;
    }
}
