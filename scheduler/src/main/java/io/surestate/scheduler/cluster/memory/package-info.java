/**
 * Holds what the queue has concluded from the state, and voids it when the state changes. Start at {@link
 * io.surestate.scheduler.cluster.memory.Memory}.
 */
@NullMarked
package io.surestate.scheduler.cluster.memory;

import org.jspecify.annotations.NullMarked;
