/** Finds, shows and signals the steps of jobs. */
@NullMarked
package io.surestate.slurm.job.steps;

import org.jspecify.annotations.NullMarked;
