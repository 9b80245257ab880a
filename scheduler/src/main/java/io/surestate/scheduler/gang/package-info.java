/**
 * Places all tasks of a gang at once, near each other or apart as their topology asks, or explains why they do not fit.
 * A search takes resources from the capacity, and releases them if the gang does not fit whole. Not thread-safe. Start
 * at {@link io.surestate.scheduler.gang.GangSearch}.
 */
@NullMarked
package io.surestate.scheduler.gang;

import org.jspecify.annotations.NullMarked;
