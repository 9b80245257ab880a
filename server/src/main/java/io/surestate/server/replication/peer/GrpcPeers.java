package io.surestate.server.replication.peer;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.surestate.api.v1.GetReadIndexRequest;
import io.surestate.api.v1.GetReadIndexResponse;
import io.surestate.api.v1.GetTermRequest;
import io.surestate.api.v1.GetTermResponse;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.server.replication.log.FollowerTerm;
import io.surestate.server.replication.log.Peers;
import io.surestate.server.replication.log.ProposalFailedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks other servers over their client ports. */
public final class GrpcPeers implements Peers {
    /** A short election timeout is no reason to fail a read on a server that is only busy. */
    private static final long ANSWER_MILLIS_MIN = 1_000;

    private final ServerChannels channels;
    private final long answerMillis;

    /** It waits for an answer as long as the election timeout, so that a pause which the leader survives fails no read. */
    public GrpcPeers(ServerChannels channels, Duration electionTimeout) {
        this.channels = channels;
        this.answerMillis = Math.max(ANSWER_MILLIS_MIN, electionTimeout.toMillis());
    }

    @Override
    public CompletableFuture<Long> term(String serverId) {
        return ask(
                        serverId,
                        PeersGrpc.getGetTermMethod(),
                        GetTermRequest.newBuilder().setServerId(serverId).build())
                .thenApply(GetTermResponse::getTerm);
    }

    @Override
    public CompletableFuture<Long> readIndex(String serverId, FollowerTerm asking) {
        return ask(
                        serverId,
                        PeersGrpc.getGetReadIndexMethod(),
                        GetReadIndexRequest.newBuilder()
                                .setServerId(asking.serverId())
                                .setTerm(asking.term())
                                .build())
                .thenApply(GetReadIndexResponse::getIndex);
    }

    private <Q, R> CompletableFuture<R> ask(String serverId, MethodDescriptor<Q, R> method, Q question) {
        CallOptions soon =
                CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(answerMillis, TimeUnit.MILLISECONDS);
        return channels.to(serverId)
                .map(channel -> FutureReply.to(channel, method, soon, question))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        ProposalFailedException.rejected(serverId + " is no voter any more")));
    }
}
