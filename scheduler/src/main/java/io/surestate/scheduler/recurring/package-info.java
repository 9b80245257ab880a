/** Detects jobs that arrive at regular intervals. Pure. */
@NullMarked
package io.surestate.scheduler.recurring;

import org.jspecify.annotations.NullMarked;
