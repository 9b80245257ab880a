package io.surestate.server.replication.divergence;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetDigestRequest;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.api.v1.ReportDivergenceRequest;
import io.surestate.api.v1.StateDigest;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.peer.FutureReply;
import io.surestate.server.replication.peer.ServerChannels;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Calls the other servers for {@link DivergenceMonitor}. Servers of every release answer {@code GetDigest}. */
public record GrpcReplicas(String self, ServerChannels channels, Supplier<String> historyId)
        implements DivergenceMonitor.Replicas {
    @Override
    public CompletableFuture<StateDigest> digest(Voter server, long revision) {
        return call(
                        server,
                        ClusterGrpc.getGetDigestMethod(),
                        GetDigestRequest.newBuilder().setRevision(revision).build())
                .thenApply(reply ->
                        reply.getHistoryId().isEmpty() || reply.getHistoryId().equals(historyId.get())
                                ? reply.getDigest()
                                : StateDigest.getDefaultInstance());
    }

    @Override
    public CompletableFuture<?> reportDivergence(Voter server) {
        return server.id().equals(self)
                ? CompletableFuture.completedFuture(null)
                : call(
                        server,
                        PeersGrpc.getReportDivergenceMethod(),
                        ReportDivergenceRequest.newBuilder().setServerId(self).build());
    }

    private <Q, R> CompletableFuture<R> call(Voter server, MethodDescriptor<Q, R> method, Q request) {
        if (server.clientAddress().isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException("no client address of " + server.id()));
        }
        CallOptions soon = CallOptions.DEFAULT.withDeadlineAfter(DivergenceMonitor.POLL_MILLIS, TimeUnit.MILLISECONDS);
        return FutureReply.to(channels.toAddress(server.clientAddress()), method, soon, request);
    }
}
