/**
 * Compact, mutable rows of what is free, kept across scheduling passes, and what a task takes of them. Everything here belongs to one
 * thread. Start at {@link io.surestate.scheduler.pool.Pool}.
 */
@NullMarked
package io.surestate.scheduler.pool;

import org.jspecify.annotations.NullMarked;
