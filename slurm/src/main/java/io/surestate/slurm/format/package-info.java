/** Prints tables, JSON, prompts, times, sizes and the configuration as Slurm does. */
@NullMarked
package io.surestate.slurm.format;

import org.jspecify.annotations.NullMarked;
