/** Reads batch scripts and Slurm's options, and translates them to jobs. */
@NullMarked
package io.surestate.slurm.batch;

import org.jspecify.annotations.NullMarked;
