/**
 * Holds what every command of ssctl and of Slurm needs: its caller, its streams, its errors and its exit codes. It also has the
 * client's version.
 */
@NullMarked
package io.surestate.command;

import org.jspecify.annotations.NullMarked;
