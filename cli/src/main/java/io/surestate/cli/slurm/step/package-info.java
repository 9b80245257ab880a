/** Job steps: the tasks that srun starts on the nodes of an sbatch job. docs/develop/steps.md describes their path. */
@NullMarked
package io.surestate.cli.slurm.step;

import org.jspecify.annotations.NullMarked;
