/** User input: files, request ids and confirmation prompts. */
@NullMarked
package io.surestate.command.input;

import org.jspecify.annotations.NullMarked;
