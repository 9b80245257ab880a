/** Elects a new leader before the election timeout when the leader's process ends. Start at {@link io.surestate.server.election.LeaderMonitor}. */
@NullMarked
package io.surestate.server.election;

import org.jspecify.annotations.NullMarked;
