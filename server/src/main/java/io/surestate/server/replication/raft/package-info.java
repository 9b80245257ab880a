/** Apache Ratis behind {@link io.surestate.server.replication.log.ReplicatedLog}; the only package that knows it. Start at RatisLog. */
@NullMarked
package io.surestate.server.replication.raft;

import org.jspecify.annotations.NullMarked;
