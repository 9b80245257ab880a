/**
 * Computes a plan and its explanation from a view of the cluster and the pending gangs. It uses no I/O, clock or
 * thread, so that any Java client can embed it. Start at {@link io.surestate.scheduler.DefaultScheduler}.
 */
@NullMarked
package io.surestate.scheduler;

import org.jspecify.annotations.NullMarked;
