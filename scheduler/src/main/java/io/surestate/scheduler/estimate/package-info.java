/** Expected starts and explanations, found by running the queue on a copy of the state. Pure. */
@NullMarked
package io.surestate.scheduler.estimate;

import org.jspecify.annotations.NullMarked;
