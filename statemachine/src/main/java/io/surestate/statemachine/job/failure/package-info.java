/** These rules classify a failure, and say what follows from it for the next attempt and for the node. */
@NullMarked
package io.surestate.statemachine.job.failure;

import org.jspecify.annotations.NullMarked;
