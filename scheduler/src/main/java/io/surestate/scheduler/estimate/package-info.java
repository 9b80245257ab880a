/** Estimates starts and explains waits by running the queue on a copy of the state. Pure. */
@NullMarked
package io.surestate.scheduler.estimate;

import org.jspecify.annotations.NullMarked;
