/** Simulates a cluster in memory and in virtual time, for estimates and the simulator. */
@NullMarked
package io.surestate.scheduler.virtual;

import org.jspecify.annotations.NullMarked;
