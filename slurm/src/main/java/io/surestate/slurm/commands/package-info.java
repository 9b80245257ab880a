/** Has one class for each of Slurm's commands, which {@link io.surestate.slurm.commands.SlurmCommands} lists. */
@NullMarked
package io.surestate.slurm.commands;

import org.jspecify.annotations.NullMarked;
