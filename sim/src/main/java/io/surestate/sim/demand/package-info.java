/** Measures demand forecasts and pre-allocation on job logs. */
@NullMarked
package io.surestate.sim.demand;

import org.jspecify.annotations.NullMarked;
