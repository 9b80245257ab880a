package io.surestate.server.subsystem.backup;

import io.grpc.StatusRuntimeException;
import io.surestate.api.v1.CheckLeaderRequest;
import io.surestate.api.v1.GetReadIndexRequest;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.peer.ServerChannels;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a stopped server discard its log safely. The leader may still count that server's acknowledgement of an entry
 * that is not committed yet, so the barrier waits until the leader has committed all entries that it has now.
 */
public record CommitBarrier(ServerChannels channels, String self) {
    private static final Logger LOG = LoggerFactory.getLogger(CommitBarrier.class);
    private static final long ANSWER_SECONDS_MAX = 5;
    /** Each takes a round trip to a majority, as a commit does. */
    private static final int READS_MAX = 200;

    /** False if none of the others leads and commits. Blocks. */
    public boolean await(List<Voter> voters) {
        return voters.stream().filter(voter -> !voter.id().equals(self)).anyMatch(this::hasCommittedItsLog);
    }

    /** Only a leader that a majority confirms gives a read index. */
    private boolean hasCommittedItsLog(Voter peer) {
        try {
            long last = stub(peer)
                    .checkLeader(CheckLeaderRequest.getDefaultInstance())
                    .getLastIndex();
            return IntStream.range(0, READS_MAX)
                    .anyMatch(read -> stub(peer)
                                    .getReadIndex(GetReadIndexRequest.getDefaultInstance())
                                    .getIndex()
                            >= last);
        } catch (StatusRuntimeException failed) {
            LOG.info("No commit index from server {}: {}", peer.id(), failed.getMessage());
            return false;
        }
    }

    private PeersGrpc.PeersBlockingStub stub(Voter peer) {
        return PeersGrpc.newBlockingStub(channels.toAddress(peer.clientAddress()))
                .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
