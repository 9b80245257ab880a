/** Finds and changes jobs and reads their live usage, for the commands of ssctl and of Slurm. */
@NullMarked
package io.surestate.command.job;

import org.jspecify.annotations.NullMarked;
