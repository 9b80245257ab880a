package io.surestate.server.subsystem.diagnostics;

import io.grpc.CallOptions;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.DiagnosticsGrpc;
import io.surestate.api.v1.GetDiagnosticsRequest;
import io.surestate.api.v1.GetDiagnosticsResponse;
import io.surestate.api.v1.ServerDiagnostics;
import io.surestate.server.api.Replies;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.peer.FutureReply;
import io.surestate.server.subsystem.ServerContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The Diagnostics gRPC service. It asks the other servers itself, since a client may reach only this one. */
final class DiagnosticsService extends DiagnosticsGrpc.DiagnosticsImplBase {
    private static final long ANSWER_MILLIS_MAX = 3_000;

    private final ServerContext server;
    private final SelfReport self;
    private final Executor worker;

    DiagnosticsService(ServerContext server, SelfReport self, Executor worker) {
        this.server = server;
        this.self = self;
        this.worker = worker;
    }

    @Override
    public void getDiagnostics(GetDiagnosticsRequest request, StreamObserver<GetDiagnosticsResponse> caller) {
        Replies.read(caller, () -> {
            Predicate<String> wanted =
                    id -> request.getFilesOf().isEmpty() || request.getFilesOf().equals(id);
            CompletableFuture<GetDiagnosticsResponse.Builder> all = wanted.test(server.serverId())
                    ? own(!request.getFilesOf().isEmpty())
                    : CompletableFuture.completedFuture(GetDiagnosticsResponse.newBuilder());
            for (Voter voter : server.log().voters()) {
                if (!request.getOnlySelf() && !voter.id().equals(server.serverId()) && wanted.test(voter.id())) {
                    all = all.thenCombine(ask(voter, request), GetDiagnosticsResponse.Builder::addAllServers);
                }
            }
            return all.thenApply(GetDiagnosticsResponse.Builder::build);
        });
    }

    private CompletableFuture<GetDiagnosticsResponse.Builder> own(boolean withFiles) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> GetDiagnosticsResponse.newBuilder().addServers(self.of(withFiles)), worker);
        } catch (RejectedExecutionException busy) {
            throw Refused.exhausted("diagnostics: too many are waiting (expected: fewer; try again)");
        }
    }

    private CompletableFuture<List<ServerDiagnostics>> ask(Voter voter, GetDiagnosticsRequest request) {
        long sentMillis = System.currentTimeMillis();
        return FutureReply.to(
                        server.channels().toAddress(voter.clientAddress()),
                        DiagnosticsGrpc.getGetDiagnosticsMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS),
                        request.toBuilder().setOnlySelf(true).build())
                .thenApply(reply -> {
                    // The other clock was read at some time during the call.
                    long error = (System.currentTimeMillis() - sentMillis + 1) / 2;
                    return reply.getServersList().stream()
                            .map(other -> other.toBuilder()
                                    .setClockOffsetMillis(other.getTimeMillis() - sentMillis - error)
                                    .setClockErrorMillis(error)
                                    .build())
                            .toList();
                })
                .exceptionally(unreachable -> List.of());
    }
}
