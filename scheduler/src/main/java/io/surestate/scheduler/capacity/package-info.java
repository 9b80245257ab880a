/**
 * Compact, mutable rows of what is free, kept across scheduling passes, and what a task takes of them. Everything here belongs to one
 * thread. Start at {@link io.surestate.scheduler.capacity.ClusterCapacity}.
 */
@NullMarked
package io.surestate.scheduler.capacity;

import org.jspecify.annotations.NullMarked;
