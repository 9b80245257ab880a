/** The queue of a real cluster: quotas, backfill, preemption and growth over replicated state. No I/O, clock or thread. Start at {@link io.surestate.scheduler.cluster.ClusterQueue}. */
@NullMarked
package io.surestate.scheduler.cluster;

import org.jspecify.annotations.NullMarked;
