package io.surestate.slurm.options;

/** Says which commands read an input variable and when, and gives the prefix of its name. */
public enum VariableScope {
    /** Each command but srun reads the variable with its own name as the prefix, as in {@code SBATCH_QOS}. */
    COMMAND,
    /** This is like {@link #COMMAND}, but the variable counts only if no option such as {@code --long} chooses a format. */
    DEFAULT_FORMAT,
    /** This is like {@link #COMMAND}, but only the values {@code t} and {@code true} set the flag. */
    TRUE_OR_FALSE,
    /** sbatch and salloc read this {@code SLURM_} variable, which wins over the one with their own prefix. */
    OVERRIDE,
    /** srun always reads this {@code SRUN_} variable, which wins over its other variables. */
    SRUN_ONLY,
    /** srun always reads this {@code SLURM_} variable. */
    STEP,
    /** srun reads this {@code SLURM_} variable only if it submits a job. Within a job, the variable describes that job. */
    NEW_JOB,
    /** srun reads this variable after those of {@link #NEW_JOB}. It is declared with its whole name. */
    NEW_JOB_FALLBACK,
    /** srun reads this {@code SLURM_} variable only where it does not read those of {@link #NEW_JOB}. */
    WITHIN_JOB,
    /** srun reads this {@code PYXIS_} variable for each component. */
    PYXIS;

    String prefix(CommandName command) {
        return switch (this) {
            case COMMAND, DEFAULT_FORMAT, TRUE_OR_FALSE, SRUN_ONLY -> command.name() + "_";
            case OVERRIDE, STEP, NEW_JOB, WITHIN_JOB -> "SLURM_";
            case NEW_JOB_FALLBACK -> "";
            case PYXIS -> "PYXIS_";
        };
    }
}
