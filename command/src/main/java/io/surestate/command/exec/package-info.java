/** Runs a command in a task, with the caller's terminal. */
@NullMarked
package io.surestate.command.exec;

import org.jspecify.annotations.NullMarked;
