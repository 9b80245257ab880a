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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks other servers over their client ports. */
public final class GrpcPeers implements Peers {
    private static final long ANSWER_MILLIS_MAX = 1_000;

    private final ServerChannels channels;

    public GrpcPeers(ServerChannels channels) {
        this.channels = channels;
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
                CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS);
        return channels.to(serverId)
                .map(channel -> FutureReply.to(channel, method, soon, question))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        ProposalFailedException.rejected(serverId + " is no voter any more")));
    }
}
