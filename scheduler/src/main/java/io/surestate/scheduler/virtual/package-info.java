/** A cluster in memory and virtual time, for forecasts and the simulator. */
@NullMarked
package io.surestate.scheduler.virtual;

import org.jspecify.annotations.NullMarked;
