/** From a command to its outcome: grouping into entries, cluster time, load shedding. Start at {@link io.surestate.server.replication.commit.GroupCommit}. */
@NullMarked
package io.surestate.server.replication.commit;

import org.jspecify.annotations.NullMarked;
