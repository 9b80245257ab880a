package io.surestate.slurm.step;

import io.surestate.slurm.batch.MultiProgram;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Optional;

/** Describes one component of a step: a command, and what it needs of one component of the job. Most steps have one. */
record StepPart(JobAllocation job, SlurmOptions options, StepRequest request, Optional<MultiProgram> programs) {
    /** Returns the command of its first rank. */
    List<String> command() {
        return programs.map(file -> file.command(0)).orElseGet(options::operands);
    }
}
