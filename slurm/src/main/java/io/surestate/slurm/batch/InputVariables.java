package io.surestate.slurm.batch;

import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.OptionSyntax;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.VariableScope;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the variables that set options of sbatch, salloc and srun. The command line wins over them. */
public final class InputVariables {
    private static final List<Option> MEMORY_SIZES =
            List.of(JobOption.MEM, JobOption.MEM_PER_CPU, JobOption.MEM_PER_GPU);

    /** srun reads the variables of these scopes wherever it runs. The earlier scope wins. */
    private static final List<VariableScope> OF_STEPS = List.of(VariableScope.SRUN_ONLY, VariableScope.STEP);

    private InputVariables() {}

    /** Reads the variables of sbatch or salloc. */
    static SlurmOptions ofJob(OptionSyntax syntax, Map<String, String> environment) {
        SlurmOptions options = new SlurmOptions(syntax);
        for (VariableScope scope : List.of(VariableScope.COMMAND, VariableScope.OVERRIDE)) {
            Map<String, Option> byVariable = syntax.variables(scope);
            values(byVariable, environment)
                    .forEach((variable, value) ->
                            options.put(Objects.requireNonNull(byVariable.get(variable)), value, variable + ": "));
        }
        return options;
    }

    /** Adds the options that variables set for a step, and with {@code newJob} those for the job that srun submits for it. */
    static void addToSrun(SlurmOptions options, Map<String, String> environment, boolean newJob) {
        Stream<VariableScope> further = newJob
                ? Stream.of(VariableScope.NEW_JOB, VariableScope.NEW_JOB_FALLBACK)
                : Stream.of(VariableScope.WITHIN_JOB);
        Stream.concat(OF_STEPS.stream(), further)
                .forEach(scope -> options.addDefaults(values(options.syntax().variables(scope), environment), scope));
    }

    /** As in Slurm, a flag is set by no value, {@code yes} or a number other than 0. */
    private static Map<String, String> values(Map<String, Option> byVariable, Map<String, String> environment) {
        Map<String, String> values = new LinkedHashMap<>();
        byVariable.forEach((variable, option) -> {
            String value = environment.get(variable);
            // An empty size must not replace one of the sizes that it excludes.
            if (value == null || (value.isEmpty() && MEMORY_SIZES.contains(option))) {
                return;
            }
            boolean on = value.matches("(?i)|yes|true|0*[1-9][0-9]*");
            if (option == JobOption.VERBOSE && on) {
                values.put(variable, value.matches("[1-9]") ? value : "1");
            } else if (option.isFlag() && on) {
                values.put(variable, "");
            } else if (!option.isFlag() && option != JobOption.VERBOSE) {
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
