package io.surestate.slurm.step;

import io.surestate.slurm.batch.MultiProgram;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Optional;

/** Describes one component of a step: a command, and what it needs of one component of the job. Most steps have one. */
record StepPart(JobAllocation job, SlurmOptions options, StepRequest request, Optional<MultiProgram> programs) {
    /** Returns the command of its first rank. */
    List<String> command() {
        return programs.map(file -> file.command(0)).orElseGet(options::operands);
    }

    /** Returns whether each task is to see only some of its node's GPUs. */
    boolean bindsGpus() {
        return !options.get(JobOption.GPU_BIND)
                .orElse(job.variable("SLURM_GPU_BIND"))
                .endsWith("none");
    }

    /** Returns the NPUs to which its container is limited, if any. A named container keeps all, since other steps can join it. */
    List<Integer> containerNpus(Slots.Share share) {
        return request.npus() > 0 && bindsGpus() && !options.has(JobOption.CONTAINER_NAME) ? share.gpus() : List.of();
    }
}
