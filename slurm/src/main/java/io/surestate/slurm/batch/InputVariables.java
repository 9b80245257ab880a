package io.surestate.slurm.batch;

import io.surestate.slurm.options.OptionSyntax;
import io.surestate.slurm.options.SlurmOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the variables that set options of sbatch, salloc and srun. The command line wins over them. */
public final class InputVariables {
    /** All three commands read these, after their prefix. An entry is an option, and then the variable's name if that differs. */
    private static final String OF_JOBS = """
    account partition qos job-name constraint gres gpus gpus-per-node gpus-per-task cpus-per-gpu mem=MEM_PER_NODE
    mem-per-cpu mem-per-gpu signal exclusive gpu-bind acctg-freq bb=BURST_BUFFER clusters core-spec delay-boot gpu-freq
    gres-flags hint network no-kill power profile switches=REQ_SWITCH reservation spread-job thread-spec threads-per-core
    use-min-nodes wckey
    """;

    /** All three commands read these too, but srun also reads them within a job. */
    private static final String OF_JOBS_AND_STEPS = "time=TIMELIMIT verbose=DEBUG distribution overcommit mem-bind ";

    private static final String OF_SBATCH_AND_SALLOC = """
    array=ARRAY_INX output error input open-mode export requeue no-requeue wait wait-all-nodes gpus-per-socket tres-per-task
    container stop-grace stall-timeout segment=SEGMENT_SIZE type=JOB_TYPE batch get-user-env ignore-pbs immediate bell no-bell
    kill-command=KILL_CMD stall-pattern attempts saves-state
    """;

    private static final Map<String, String> OF_SRUN_ONLY =
            named("SRUN_", "container export=EXPORT_ENV input output error segment=SEGMENT_SIZE");

    private static final Map<String, String> OF_STEPS = named("SLURM_", OF_JOBS_AND_STEPS + """
    open-mode label=LABELIO wait task-prolog task-epilog mpi=MPI_TYPE input=STDINMODE output=STDOUTMODE error=STDERRMODE
    unbuffered=UNBUFFEREDIO export=EXPORT_ENV chdir=WORKING_DIR chdir=REMOTE_CWD immediate disable-status cpu-bind prolog epilog
    bcast
    """);

    /** Within a job, most of these describe that job. */
    private static final Map<String, String> OF_NEW_JOBS = named("SLURM_", OF_JOBS + """
    ntasks ntasks-per-node ntasks-per-gpu ntasks-per-core ntasks-per-socket nodes=JOB_NUM_NODES nodes=NNODES
    cpu-freq=CPU_FREQ_REQ dependency resv-ports
    """);

    private InputVariables() {}

    /** Returns the options by variable, in the order of the entries. */
    private static Map<String, String> named(String prefix, String entries) {
        Map<String, String> names = new LinkedHashMap<>();
        for (String entry : entries.strip().split("\\s+", -1)) {
            String[] parts = entry.split("=", 2);
            names.put(SbatchOptions.variable(prefix, parts[parts.length - 1]), parts[0]);
        }
        return names;
    }

    /** Returns the names of the variables that srun reads wherever it runs. */
    public static List<String> ofSteps() {
        return Stream.concat(OF_SRUN_ONLY.keySet().stream(), OF_STEPS.keySet().stream())
                .toList();
    }

    /** Reads the variables with the prefix {@code SBATCH_} or {@code SALLOC_}. Of two that exclude each other, the later entry counts. */
    static SlurmOptions ofJob(String prefix, OptionSyntax syntax, Map<String, String> environment) {
        SlurmOptions options = new SlurmOptions();
        Map<String, String> names = named(prefix, OF_JOBS + OF_JOBS_AND_STEPS + OF_SBATCH_AND_SALLOC);
        names.values().removeIf(name -> !syntax.declares(name));
        names.put("SLURM_HINT", "hint");
        values(names, syntax, environment)
                .forEach((variable, value) ->
                        options.put(Objects.requireNonNull(names.get(variable)), value, variable + ": "));
        return options;
    }

    /** Adds the options that variables set for a step, and with {@code newJob} those for the job that srun submits for it. */
    static void addToSrun(SlurmOptions options, Map<String, String> environment, boolean newJob) {
        List<Map<String, String>> byPrecedence = newJob
                ? List.of(
                        OF_SRUN_ONLY,
                        OF_STEPS,
                        OF_NEW_JOBS,
                        Map.of("SLURM_NPROCS", "ntasks", "SRUN_CPUS_PER_TASK", "cpus-per-task"))
                : List.of(OF_SRUN_ONLY, OF_STEPS, Map.of("SLURM_STEP_GRES", "gres"));
        byPrecedence.forEach(names -> options.addDefaults(values(names, SbatchOptions.SRUN, environment), names));
    }

    /** As in Slurm, a flag is set by no value, {@code yes} or a number other than 0. */
    private static Map<String, String> values(
            Map<String, String> names, OptionSyntax syntax, Map<String, String> environment) {
        Map<String, String> values = new LinkedHashMap<>();
        names.forEach((variable, name) -> {
            String value = environment.get(variable);
            // An empty size must not replace one of the sizes that it excludes.
            if (value == null || (value.isEmpty() && name.matches("mem(-per-.*)?"))) {
                return;
            }
            boolean on = value.matches("(?i)|yes|true|0*[1-9][0-9]*");
            if (name.equals("verbose") && on) {
                values.put(variable, value.matches("[1-9]") ? value : "1");
            } else if (syntax.isFlag(name) && on) {
                values.put(variable, "");
            } else if (!syntax.isFlag(name) && !name.equals("verbose")) {
                values.put(variable, value);
            }
        });
        return values;
    }

    /** Returns the exit code that a variable asks for. */
    public static Optional<Integer> exitCode(Map<String, String> environment, String variable) {
        return Optional.ofNullable(environment.get(variable))
                .filter(text -> text.matches("[1-9][0-9]?|1[0-9]{2}|2[0-4][0-9]|25[0-5]"))
                .map(Integer::valueOf);
    }
}
