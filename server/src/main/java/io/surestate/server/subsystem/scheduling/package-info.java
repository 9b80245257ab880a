/** The leader's scheduling and migration loops, and backfill reservations. Start at SchedulingLoop. */
@NullMarked
package io.surestate.server.subsystem.scheduling;

import org.jspecify.annotations.NullMarked;
