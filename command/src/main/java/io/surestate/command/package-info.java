/** What every command of ssctl and of Slurm needs: its caller, its streams and its errors. */
@NullMarked
package io.surestate.command;

import org.jspecify.annotations.NullMarked;
