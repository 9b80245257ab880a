/** Job steps: the tasks that srun starts on the nodes of an sbatch job. */
@NullMarked
package io.surestate.cli.slurm.step;

import org.jspecify.annotations.NullMarked;
