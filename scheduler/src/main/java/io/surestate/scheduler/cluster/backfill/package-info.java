/** These classes decide which blocked job gets the backfill reservation, on which nodes, and from when. */
@NullMarked
package io.surestate.scheduler.cluster.backfill;

import org.jspecify.annotations.NullMarked;
