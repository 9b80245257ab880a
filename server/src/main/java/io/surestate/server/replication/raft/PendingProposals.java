package io.surestate.server.replication.raft;

import io.surestate.server.replication.log.ProposalFailedException;
import io.surestate.statemachine.AppliedEntry;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;

/**
 * Proposals of this server that wait for being applied. They are answered where the entry is applied: Ratis appends an entry before it notes
 * who waits for it, and gives no answer where a busy machine applies the entry in between. Thread-safe.
 */
final class PendingProposals {
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final Map<Long, Proposal> waiting = new ConcurrentHashMap<>();

    /**
     * One proposal.
     *
     * @param callId identifies it in the log
     * @param appending set right before Ratis appends it: a successor of this leader may commit it then, whatever this
     *     server answers
     */
    record Proposal(long callId, AtomicBoolean appending, CompletableFuture<AppliedEntry> applied) {
        boolean mayBeAppended() {
            return appending.get();
        }
    }

    ClientId clientId() {
        return clientId;
    }

    Proposal open() {
        Proposal proposal = new Proposal(callIds.incrementAndGet(), new AtomicBoolean(), new CompletableFuture<>());
        waiting.put(proposal.callId(), proposal);
        return proposal;
    }

    /** Ratis is about to append a request, of whomever. */
    void appending(ClientId client, long callId) {
        Proposal proposal = client.equals(clientId) ? waiting.get(callId) : null;
        if (proposal != null) {
            proposal.appending().set(true);
        }
    }

    /** Ratis refused it or lost track of it. */
    void fail(Proposal proposal, Throwable cause) {
        if (waiting.remove(proposal.callId()) != null) {
            proposal.applied().completeExceptionally(cause);
        }
    }

    /** The log holds an entry, of whichever server; the proposer gets its answer with {@code applied}. */
    void committed(StateMachineLogEntryProto entry, CompletableFuture<AppliedEntry> applied) {
        if (!entry.getClientId().equals(clientId.toByteString())) {
            return;
        }
        Proposal proposal = waiting.remove(entry.getCallId());
        if (proposal != null) {
            CompletableFuture<AppliedEntry> proposer = proposal.applied();
            applied.whenComplete((done, failure) -> {
                if (failure == null) {
                    proposer.complete(done);
                } else {
                    proposer.completeExceptionally(ProposalFailedException.unknown(String.valueOf(failure)));
                }
            });
        }
    }
}
