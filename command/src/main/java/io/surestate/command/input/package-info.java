/**
 * Reads what the user gives a command: option values, manifest and hardware files, confirmations and the circumstances of a
 * submission.
 */
@NullMarked
package io.surestate.command.input;

import org.jspecify.annotations.NullMarked;
