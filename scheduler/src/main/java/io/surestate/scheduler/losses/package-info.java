/**
 * Assigns one cause to each hour of each device. Times are timestamps, and amounts are thousandths of a device. Pure.
 */
@NullMarked
package io.surestate.scheduler.losses;

import org.jspecify.annotations.NullMarked;
