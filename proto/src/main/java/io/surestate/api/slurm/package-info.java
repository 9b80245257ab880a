/** Servers and Slurm's commands share these rules. */
@NullMarked
package io.surestate.api.slurm;

import org.jspecify.annotations.NullMarked;
