/**
 * Runs the queue of a real cluster, with quotas, backfill, preemption and growth, over the replicated state. It uses no
 * I/O, clock or thread. Start at {@link io.surestate.scheduler.cluster.ClusterQueue}.
 */
@NullMarked
package io.surestate.scheduler.cluster;

import org.jspecify.annotations.NullMarked;
