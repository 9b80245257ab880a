/**
 * Whole gangs: where all tasks of all groups go at once, near each other or apart as their topology asks, or why they
 * do not. Takes resources from the capacity while it searches and returns them if the gang does not fit whole. Not thread-safe.
 * Start at {@link io.surestate.scheduler.gang.GangSearch}.
 */
@NullMarked
package io.surestate.scheduler.gang;

import org.jspecify.annotations.NullMarked;
