/** Selects and shows jobs, for squeue, sacct and scontrol. */
@NullMarked
package io.surestate.slurm.job;

import org.jspecify.annotations.NullMarked;
