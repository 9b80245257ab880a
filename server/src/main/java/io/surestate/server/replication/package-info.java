/** From a command to the same state on every server: group commit, the Raft log, elections and the apply loop. */
@NullMarked
package io.surestate.server.replication;

import org.jspecify.annotations.NullMarked;
