/** A cluster in memory and virtual time, for estimates and the simulator. */
@NullMarked
package io.surestate.scheduler.virtual;

import org.jspecify.annotations.NullMarked;
