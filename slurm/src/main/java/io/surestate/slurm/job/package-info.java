/** Selects and shows jobs, for squeue, sacct, scancel, scontrol, sstat and seff. */
@NullMarked
package io.surestate.slurm.job;

import org.jspecify.annotations.NullMarked;
