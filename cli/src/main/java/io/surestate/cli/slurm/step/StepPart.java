package io.surestate.cli.slurm.step;

import io.surestate.cli.slurm.batch.SlurmOptions;

/** One component of a step: a command, and what it needs of one component of the job. Most steps have one. */
record StepPart(JobAllocation job, SlurmOptions options, StepRequest request) {}
