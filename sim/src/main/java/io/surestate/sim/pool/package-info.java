/** Replays a log on a node pool. */
@NullMarked
package io.surestate.sim.pool;

import org.jspecify.annotations.NullMarked;
