/**
 * Holds the free resources of nodes in compact, mutable rows that are kept across scheduling passes, and describes what
 * a task takes of them. Nothing here is thread-safe. Start at {@link io.surestate.scheduler.capacity.ClusterCapacity}.
 */
@NullMarked
package io.surestate.scheduler.capacity;

import org.jspecify.annotations.NullMarked;
