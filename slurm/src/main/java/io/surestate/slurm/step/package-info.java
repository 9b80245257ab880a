/** Runs job steps, which are the tasks that srun starts on the nodes of an sbatch job. docs/develop/steps.md describes their path. */
@NullMarked
package io.surestate.slurm.step;

import org.jspecify.annotations.NullMarked;
