/** Parses command lines as Slurm does. */
@NullMarked
package io.surestate.slurm.options;

import org.jspecify.annotations.NullMarked;
