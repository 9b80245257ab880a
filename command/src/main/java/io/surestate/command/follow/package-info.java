/** Waits for jobs, and follows their output. */
@NullMarked
package io.surestate.command.follow;

import org.jspecify.annotations.NullMarked;
