/** These classes keep the waiting jobs, grouped by equal requests so that a deep queue needs few searches. */
@NullMarked
package io.surestate.scheduler.cluster.pending;

import org.jspecify.annotations.NullMarked;
