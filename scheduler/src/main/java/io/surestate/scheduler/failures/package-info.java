/** Finds the nodes that jobs fail on. */
@NullMarked
package io.surestate.scheduler.failures;

import org.jspecify.annotations.NullMarked;
