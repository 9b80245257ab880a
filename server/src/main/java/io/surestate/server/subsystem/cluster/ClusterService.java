package io.surestate.server.subsystem.cluster;

import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.AddServerRequest;
import io.surestate.api.v1.AddServerResponse;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.FreezeRequest;
import io.surestate.api.v1.FreezeResponse;
import io.surestate.api.v1.GetDigestRequest;
import io.surestate.api.v1.GetDigestResponse;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.ListServersResponse;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.RaiseFeatureLevelRequest;
import io.surestate.api.v1.RaiseFeatureLevelResponse;
import io.surestate.api.v1.RemoveServerRequest;
import io.surestate.api.v1.RemoveServerResponse;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.SetAcceleratorRequest;
import io.surestate.api.v1.SetAcceleratorResponse;
import io.surestate.api.v1.SetCountableRequest;
import io.surestate.api.v1.SetCountableResponse;
import io.surestate.api.v1.SetHistoryLimitsRequest;
import io.surestate.api.v1.SetHistoryLimitsResponse;
import io.surestate.api.v1.SetRulesRequest;
import io.surestate.api.v1.SetRulesResponse;
import io.surestate.api.v1.UnfreezeRequest;
import io.surestate.api.v1.UnfreezeResponse;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FreezeCluster;
import io.surestate.log.v1.RaiseFeatureLevel;
import io.surestate.log.v1.SetAccelerator;
import io.surestate.log.v1.SetCountable;
import io.surestate.log.v1.SetHistoryLimits;
import io.surestate.log.v1.SetRules;
import io.surestate.log.v1.UnfreezeCluster;
import io.surestate.scheduler.rule.Rule;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Replies;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.ApplyLoop;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.replication.log.Voter;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.cluster.WallOffset;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.RegionTable;
import io.surestate.statemachine.state.value.Counts;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** The Cluster gRPC service: status, membership and cluster settings. */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private final Mutations mutations;
    private final ServerRegistry registry;
    private final MembershipChanges changes;
    private final Reads reads;
    private final LeaderCalls leader;
    private final ReplicatedLog log;
    private final ApplyLoop applyLoop;
    private final ClusterClock clock;
    private final IntFunction<Optional<Refused>> levelRefusal;

    /** @param levelRefusal says why this server's configuration does not suit a feature level */
    public ClusterService(
            Mutations mutations,
            ServerRegistry registry,
            MembershipChanges changes,
            ApiContext api,
            ReplicatedLog log,
            ApplyLoop applyLoop,
            ClusterClock clock,
            IntFunction<Optional<Refused>> levelRefusal) {
        this.mutations = mutations;
        this.registry = registry;
        this.changes = changes;
        this.reads = api.reads();
        this.leader = api.leader();
        this.log = log;
        this.applyLoop = applyLoop;
        this.clock = clock;
        this.levelRefusal = levelRefusal;
    }

    @Override
    public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> caller) {
        Replies.read(caller, () -> {
            // Only the leader knows whom it reaches; without one, or where an old answer will do, this server says what
            // it knows.
            boolean elsewhere = !leader.leading()
                    && !leader.leaderHint().isEmpty()
                    && !request.getRead().getStale();
            return elsewhere
                    ? leader.unary(ClusterGrpc.getGetStatusMethod(), request)
                    : view(request).thenApply(this::status);
        });
    }

    private CompletableFuture<StateView> view(GetStatusRequest request) {
        Optional<String> applyStall = request.getRead().getStale() ? Optional.empty() : log.applyStall();
        applyStall.ifPresent(reason -> {
            throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, reason);
        });
        return reads.view(request.getRead());
    }

    @Override
    public void freeze(FreezeRequest request, StreamObserver<FreezeResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            Problems.duration(
                    "for", request.getForMillis(), NodeLimits.FREEZE_MILLIS_MIN, NodeLimits.FREEZE_MILLIS_MAX);
            return mutations.submit(new Mutations.Mutation<>(
                    ClusterGrpc.getFreezeMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder()
                            .setFreezeCluster(FreezeCluster.newBuilder().setForMillis(request.getForMillis())),
                    done -> FreezeResponse.newBuilder()
                            .setMeta(done.outcome().getMeta())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    @Override
    public void unfreeze(UnfreezeRequest request, StreamObserver<UnfreezeResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            return mutations.submit(new Mutations.Mutation<>(
                    ClusterGrpc.getUnfreezeMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder().setUnfreezeCluster(UnfreezeCluster.getDefaultInstance()),
                    done -> UnfreezeResponse.newBuilder()
                            .setMeta(done.outcome().getMeta())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    @Override
    public void setAccelerator(SetAcceleratorRequest request, StreamObserver<SetAcceleratorResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            return mutations.submit(new Mutations.Mutation<>(
                    ClusterGrpc.getSetAcceleratorMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder()
                            .setSetAccelerator(SetAccelerator.newBuilder().setAccelerator(request.getAccelerator())),
                    done -> SetAcceleratorResponse.newBuilder()
                            .setMeta(done.outcome().getMeta())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    @Override
    public void setCountable(SetCountableRequest request, StreamObserver<SetCountableResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            return mutations.submit(new Mutations.Mutation<>(
                    ClusterGrpc.getSetCountableMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder()
                            .setSetCountable(SetCountable.newBuilder()
                                    .setCountable(request.getCountable())
                                    .setRemove(request.getRemove())),
                    done -> SetCountableResponse.newBuilder()
                            .setMeta(done.outcome().getMeta())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    @Override
    public void setRules(SetRulesRequest request, StreamObserver<SetRulesResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            Problems.require(unknownRule(request.getRules().getWeightsList()));
            return mutations.submit(new Mutations.Mutation<>(
                    ClusterGrpc.getSetRulesMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder()
                            .setSetRules(SetRules.newBuilder()
                                    .setRules(request.getRules())
                                    .setReset(request.getReset())),
                    done -> SetRulesResponse.newBuilder()
                            .setMeta(done.outcome().getMeta())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    @Override
    public void raiseFeatureLevel(RaiseFeatureLevelRequest request, StreamObserver<RaiseFeatureLevelResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            Problems.range("level", request.getLevel(), 0, FeatureLevels.NEWEST);
            return leader.leading()
                    ? registry.all()
                            .thenCompose(Callers.bound(servers -> raise(request, tenant, servers.getServersList())))
                    : leader.unary(ClusterGrpc.getRaiseFeatureLevelMethod(), request);
        });
    }

    @Override
    public void setHistoryLimits(SetHistoryLimitsRequest request, StreamObserver<SetHistoryLimitsResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            return mutations.submit(new Mutations.Mutation<>(
                    ClusterGrpc.getSetHistoryLimitsMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder()
                            .setSetHistoryLimits(SetHistoryLimits.newBuilder().setLimits(request.getLimits())),
                    done -> SetHistoryLimitsResponse.newBuilder()
                            .setMeta(done.outcome().getMeta())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    private CompletableFuture<RaiseFeatureLevelResponse> raise(
            RaiseFeatureLevelRequest request, String tenant, List<Server> servers) {
        int level = request.getLevel() == 0 ? FeatureLevels.NEWEST : request.getLevel();
        return mutations.submit(new Mutations.Mutation<>(
                ClusterGrpc.getRaiseFeatureLevelMethod(),
                request,
                tenant,
                Envelope.newBuilder()
                        .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level)),
                view -> LevelSupport.refusal(level, servers).or(() -> levelRefusal.apply(level)),
                done -> RaiseFeatureLevelResponse.newBuilder()
                        .setMeta(done.outcome().getMeta())
                        .setRevision(done.revision())
                        .build()));
    }

    static Optional<String> unknownRule(List<RuleWeight> weights) {
        return weights.stream()
                .map(RuleWeight::getRule)
                .filter(rule -> Rule.named(rule).isEmpty())
                .findFirst()
                .map(rule -> Names.message(
                        "rule",
                        rule,
                        Arrays.stream(Rule.values()).map(Rule::word).collect(Collectors.joining(", "))));
    }

    private GetStatusResponse status(StateView view) {
        Map<NodeState, Integer> nodes = new EnumMap<>(NodeState.class);
        for (NodeEntry entry : view.state().nodes()) {
            nodes.merge(entry.node().getStatus().getState(), 1, Integer::sum);
        }
        Counts counts = view.state().counts();
        Leadership leadership = log.leadership();
        List<Voter> voters = log.voters();
        Set<String> reachable = log.reachable();
        return GetStatusResponse.newBuilder()
                .setMeta(WallOffset.measured(view.state().meta(), clock.millis(), clock.wallMillis()))
                .setLeaderId(leadership.leaderId().orElse(""))
                .setTerm(leadership.term())
                .setRevision(view.revision())
                .setNodesReady(nodes.getOrDefault(NodeState.NODE_STATE_READY, 0))
                .setNodesSuspected(nodes.getOrDefault(NodeState.NODE_STATE_SUSPECTED, 0))
                .setNodesLost(nodes.getOrDefault(NodeState.NODE_STATE_LOST, 0))
                .setJobsPending(counts.pendingJobs())
                .setJobsActive(counts.runningJobs() + counts.stoppingJobs())
                .setJobsFinished(view.state().meta().getFinishedJobs())
                .setAllocations(counts.allocations())
                .setServersReachable((int) voters.stream()
                        .filter(voter -> reachable.contains(voter.id()))
                        .count())
                .setServersTotal(voters.size())
                .setRegions(RegionTable.all(view.state()).size())
                .setVersion(registry.version())
                .setInsecure(registry.exposed())
                .setTimeMillis(clock.reportedMillis())
                .addAllCountables(view.state().consumables().uses())
                .build();
    }

    @Override
    public void listServers(ListServersRequest request, StreamObserver<ListServersResponse> caller) {
        Replies.read(
                caller,
                () -> request.getOnlySelf() ? CompletableFuture.completedFuture(registry.onlySelf()) : registry.all());
    }

    @Override
    public void addServer(AddServerRequest request, StreamObserver<AddServerResponse> caller) {
        Replies.read(caller, () -> changes.add(request));
    }

    @Override
    public void removeServer(RemoveServerRequest request, StreamObserver<RemoveServerResponse> caller) {
        Replies.read(caller, () -> changes.remove(request));
    }

    @Override
    public void getDigest(GetDigestRequest request, StreamObserver<GetDigestResponse> caller) {
        Replies.read(
                caller,
                () -> CompletableFuture.completedFuture(applyLoop
                        .published()
                        .map(engine -> digest(engine, request.getRevision()))
                        .orElseThrow(() -> Refused.of(
                                ErrorCode.ERROR_CODE_UNAVAILABLE,
                                "state: a snapshot is being installed (expected: try again)"))));
    }

    private GetDigestResponse digest(StateEngine engine, long revision) {
        if (engine.view().revision() == 0) {
            throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "state: nothing is applied yet (expected: try again)");
        }
        return engine.digest(revision)
                .map(digest -> GetDigestResponse.newBuilder()
                        .setDigest(digest.toBuilder().setServerId(registry.selfId()))
                        .setOldestRevision(engine.oldestDigest())
                        .setHistoryId(engine.view().state().meta().getHistoryId())
                        .build())
                .orElseThrow(() -> Refused.of(
                        ErrorCode.ERROR_CODE_NOT_FOUND,
                        "revision: " + revision + " (expected: " + engine.oldestDigest() + "-"
                                + engine.view().revision() + ")"));
    }
}
