/** Tests Slurm's commands through the command line of ssctl. */
@NullMarked
package io.surestate.cli.slurm;

import org.jspecify.annotations.NullMarked;
