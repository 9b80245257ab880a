package io.surestate.server.replication.log;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the Raft membership, one server at a time. Only the leader can; everywhere else it fails with {@link
 * ProposalFailedException}, as it does while another change is in progress. Thread-safe.
 */
public interface Membership {
    /**
     * Adds a server with an empty log: it catches up first, then becomes a voter. Completes when it has; nothing
     * changes if it becomes unreachable.
     */
    CompletableFuture<Void> add(Voter joining);

    /** Removes a voter other than the leader. */
    CompletableFuture<Void> remove(String serverId);

    /** Transfers leadership to the most up-to-date voter; completes with its id. */
    CompletableFuture<String> transferLeadership();

    /** Returns whether the newest configuration is committed and final. Until then, another leader may undo it. */
    boolean isCommitted();

    /** Returns the servers that the newest configuration removes, for as long as another leader may undo that. Any server can tell. */
    List<Voter> leaving();
}
