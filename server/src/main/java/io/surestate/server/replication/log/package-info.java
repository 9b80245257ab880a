/**
 * All that the server sees of Raft: {@link io.surestate.server.replication.log.ReplicatedLog} takes entries and says who leads, and
 * hands committed entries to a {@link io.surestate.server.replication.log.LogConsumer}. Nothing here knows which implementation is
 * used.
 */
@NullMarked
package io.surestate.server.replication.log;

import org.jspecify.annotations.NullMarked;
