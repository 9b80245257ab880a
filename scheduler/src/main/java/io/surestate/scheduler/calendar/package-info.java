/** Computes the time windows of advance reservations. Times are milliseconds since 1970. Pure. */
@NullMarked
package io.surestate.scheduler.calendar;

import org.jspecify.annotations.NullMarked;
