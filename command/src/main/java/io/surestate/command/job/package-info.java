/** Finds and changes jobs, for the commands of ssctl and of Slurm. */
@NullMarked
package io.surestate.command.job;

import org.jspecify.annotations.NullMarked;
