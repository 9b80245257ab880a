/** Reads batch scripts, and the values that the options of ssctl and of sbatch share. */
@NullMarked
package io.surestate.command.script;

import org.jspecify.annotations.NullMarked;
