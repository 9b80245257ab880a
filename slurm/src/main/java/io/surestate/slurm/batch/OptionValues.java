package io.surestate.slurm.batch;

import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.OptionKey;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Locale;

/**
 * Checks the options of sbatch and srun whose value is one of a fixed set, also where the command has no use for the
 * value. Options that are ignored with a warning are not checked.
 */
final class OptionValues {
    private record Choice(OptionKey option, String pattern, String expected) {}

    private static final List<Choice> CHOICES = List.of(
            // A variable such as SBATCH_EXCLUSIVE=1 has a value where the option has none.
            new Choice(JobOption.EXCLUSIVE, "|exclusive|1|yes|true|user|mcs|topo", "no value, user, mcs or topo"),
            new Choice(JobOption.WAIT_ALL_NODES.ifDeclared(), "0|1", "0 or 1"),
            new Choice(JobOption.IMMEDIATE.ifDeclared(), "[0-9]{0,6}", "no value, or seconds"),
            new Choice(
                    JobOption.KILL_COMMAND.ifDeclared(),
                    "|15|(sig)?term",
                    "no value or TERM, since the command runs within the job and is stopped with it"),
            new Choice(JobOption.KILL_ON_BAD_EXIT.ifDeclared(), "[0-9]*", "no value, 0 or 1"),
            new Choice(
                    JobOption.MPI.ifDeclared(),
                    "none|pmi2|pmix(_v[0-9]+)?|cray_shasta|openmpi|mvapich",
                    "none, pmi2, pmix, pmix_vN or cray_shasta"));

    private OptionValues() {}

    static void check(SlurmOptions options) {
        for (Choice choice : CHOICES) {
            options.get(choice.option())
                    .filter(value -> !value.toLowerCase(Locale.ROOT).matches(choice.pattern()))
                    .ifPresent(value -> options.refuse(choice.option(), choice.expected()));
        }
        options.get(JobOption.OPEN_MODE, SbatchOptions::appends);
        if (Distribution.of(options).isArbitrary()
                && options.hosts(JobOption.NODELIST).isEmpty()) {
            options.refuse(JobOption.NODELIST, "a host for each task, since the distribution is arbitrary");
        }
        options.get(JobOption.PROPAGATE, PropagatedLimits::names);
    }
}
