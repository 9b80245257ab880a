/** Prints tables, JSON, times and sizes as Slurm does. */
@NullMarked
package io.surestate.slurm.format;

import org.jspecify.annotations.NullMarked;
