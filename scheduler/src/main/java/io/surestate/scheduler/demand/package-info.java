/** Forecasts the resources that jobs will hold. Pure. */
@NullMarked
package io.surestate.scheduler.demand;

import org.jspecify.annotations.NullMarked;
