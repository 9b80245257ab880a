/** The time windows of advance reservations. Pure; times are milliseconds since 1970. */
@NullMarked
package io.surestate.scheduler.calendar;

import org.jspecify.annotations.NullMarked;
