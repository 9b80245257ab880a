/** Translates the scripts, options and variables of sbatch, salloc and srun to jobs, and asks the cluster what that requires. */
@NullMarked
package io.surestate.slurm.batch;

import org.jspecify.annotations.NullMarked;
