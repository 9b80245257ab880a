package io.surestate.server.subsystem.cluster;

import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.v1.CheckLeaderRequest;
import io.surestate.api.v1.CheckLeaderResponse;
import io.surestate.api.v1.GetReadIndexRequest;
import io.surestate.api.v1.GetReadIndexResponse;
import io.surestate.api.v1.GetTermRequest;
import io.surestate.api.v1.GetTermResponse;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.api.v1.ReportDivergenceRequest;
import io.surestate.api.v1.ReportDivergenceResponse;
import io.surestate.api.v1.WelcomeRequest;
import io.surestate.api.v1.WelcomeResponse;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.replication.election.LeaderMonitor;
import io.surestate.server.replication.log.FollowerTerm;
import io.surestate.server.replication.log.ReadIndexRounds;
import io.surestate.server.replication.log.ReplicatedLog;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The Peers gRPC service: queries about leadership between servers. */
public final class PeersService extends PeersGrpc.PeersImplBase {
    private final String self;
    private final ReplicatedLog log;
    private final ReadIndexRounds readIndex;
    private final LeaderCalls leaderCalls;
    private final LeaderMonitor leaderMonitor;
    private final Consumer<String> takePart;
    private final Consumer<String> onDivergenceReport;

    /** {@code takePart} begins the log of a server that waits to join, for the cluster of the given history. */
    public PeersService(
            String self,
            ReplicatedLog log,
            ReadIndexRounds readIndex,
            LeaderCalls leaderCalls,
            LeaderMonitor leaderMonitor,
            Consumer<String> takePart,
            Consumer<String> onDivergenceReport) {
        this.onDivergenceReport = onDivergenceReport;
        this.leaderMonitor = leaderMonitor;
        this.self = self;
        this.log = log;
        this.readIndex = readIndex;
        this.leaderCalls = leaderCalls;
        this.takePart = takePart;
    }

    @Override
    public void getTerm(GetTermRequest request, StreamObserver<GetTermResponse> caller) {
        Replies.read(caller, () -> {
            String meant = request.getServerId();
            if (!meant.isEmpty() && !meant.equals(self)) {
                throw Problems.invalid(Names.message("serverId", meant, self + ", which listens here"));
            }
            long term = log.currentTerm();
            GetTermResponse response =
                    GetTermResponse.newBuilder().setTerm(term).build();
            return request.getConfirm()
                    ? leaderMonitor
                            .confirm(term)
                            .thenApply(committed -> response.toBuilder()
                                    .setCommitIndex(committed)
                                    .build())
                    : CompletableFuture.completedFuture(response);
        });
    }

    @Override
    public void checkLeader(CheckLeaderRequest request, StreamObserver<CheckLeaderResponse> caller) {
        Replies.read(caller, () -> leaderMonitor.check(request));
    }

    @Override
    public void welcome(WelcomeRequest request, StreamObserver<WelcomeResponse> caller) {
        Replies.mutation(request, caller, () -> {
            takePart.accept(request.getHistoryId());
            return CompletableFuture.completedFuture(WelcomeResponse.getDefaultInstance());
        });
    }

    @Override
    public void reportDivergence(ReportDivergenceRequest request, StreamObserver<ReportDivergenceResponse> caller) {
        Replies.read(caller, () -> {
            onDivergenceReport.accept(request.getServerId());
            return CompletableFuture.completedFuture(ReportDivergenceResponse.getDefaultInstance());
        });
    }

    /** A follower never passes the question on: two servers that each think the other leads would ask each other forever. */
    @Override
    public void getReadIndex(GetReadIndexRequest request, StreamObserver<GetReadIndexResponse> caller) {
        Replies.read(caller, () -> {
            if (!leaderCalls.leading()) {
                throw leaderCalls.notLeader();
            }
            return log.readIndexFor(new FollowerTerm(request.getServerId(), request.getTerm()))
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(readIndex::next)
                    .thenApply(index ->
                            GetReadIndexResponse.newBuilder().setIndex(index).build());
        });
    }
}
