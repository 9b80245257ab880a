/** Submits and follows the jobs of sbatch, salloc and srun. */
@NullMarked
package io.surestate.slurm.submit;

import org.jspecify.annotations.NullMarked;
