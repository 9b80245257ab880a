/**
 * Decides the order in which waiting jobs start, and which may start out of turn. It uses no I/O, clock, randomness or
 * thread, and times are those of the caller's clock. It asks a {@link io.surestate.scheduler.queue.Capacity} what fits
 * and when, so that the same rules serve a count of processors and a real cluster. Start at
 * {@link io.surestate.scheduler.queue.JobQueue}.
 */
@NullMarked
package io.surestate.scheduler.queue;

import org.jspecify.annotations.NullMarked;
