/** Elects a new leader when the leader's process ends, or when it sends heartbeats but cannot do its job. Start at {@link io.surestate.server.replication.election.LeaderMonitor}. */
@NullMarked
package io.surestate.server.replication.election;

import org.jspecify.annotations.NullMarked;
