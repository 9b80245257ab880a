package io.surestate.server.subsystem.node;

import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.NodeSummaries;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.CordonNodeResponse;
import io.surestate.api.v1.CordonNodesRequest;
import io.surestate.api.v1.CordonNodesResponse;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceKindUsage;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.FenceNodeRequest;
import io.surestate.api.v1.FenceNodeResponse;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.GetNodeResponse;
import io.surestate.api.v1.GetNodeTotalsRequest;
import io.surestate.api.v1.GetNodeTotalsResponse;
import io.surestate.api.v1.LabelNodeRequest;
import io.surestate.api.v1.LabelNodeResponse;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.ListRefusedAgentsRequest;
import io.surestate.api.v1.ListRefusedAgentsResponse;
import io.surestate.api.v1.ListTelemetryRequest;
import io.surestate.api.v1.ListTelemetryResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeFilter;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTelemetry;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.PageInfo;
import io.surestate.api.v1.PlanNodeRequest;
import io.surestate.api.v1.PlanNodeResponse;
import io.surestate.api.v1.RemoveNodeRequest;
import io.surestate.api.v1.RemoveNodeResponse;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.api.v1.UncordonNodeResponse;
import io.surestate.api.v1.UncordonNodesRequest;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FenceNode;
import io.surestate.log.v1.PlanNode;
import io.surestate.log.v1.RemoveNode;
import io.surestate.manifest.hardware.NodeRules;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.PageFill;
import io.surestate.server.api.Pages;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Replies;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.node.session.AgentHub;
import io.surestate.server.subsystem.node.session.RefusedAgents;
import io.surestate.server.subsystem.node.telemetry.BriefTelemetry;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.Shares;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The Nodes gRPC service: nodes, their free resources and telemetry, and operator commands. */
public final class NodesService extends NodesGrpc.NodesImplBase {
    private static final int WHOLE_DEVICE_MILLI = 1000;

    private final Mutations mutations;
    private final CordonRequests cordons;
    private final TelemetryCache telemetry;
    private final RefusedAgents refusedAgents;
    private final LeaderCalls leader;
    private final Reads reads;
    private final Pages pages;
    private final Function<String, Optional<String>> whyNotMoved;

    /**
     * Creates the service.
     *
     * @param agents telemetry and refused registrations, while this server leads
     * @param whyNotMoved why a job has not migrated yet, as the leader knows
     */
    public NodesService(
            Mutations mutations, AgentHub agents, Function<String, Optional<String>> whyNotMoved, ApiContext api) {
        this.mutations = mutations;
        this.cordons = new CordonRequests(mutations);
        this.telemetry = agents.telemetry();
        this.refusedAgents = agents.refusedAgents();
        this.whyNotMoved = whyNotMoved;
        this.leader = api.leader();
        this.reads = api.reads();
        this.pages = api.pages();
    }

    @Override
    public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> caller) {
        Replies.read(caller, () -> {
            return reads.view(request.getRead()).thenCompose(Callers.bound(view -> {
                NodeEntry entry = view.state()
                        .node(request.getName())
                        .orElseThrow(() -> Refused.of(
                                ErrorCode.ERROR_CODE_NOT_FOUND,
                                "node: " + request.getName() + " (expected: the name of a registered node)"));
                // Only the leader knows why something is not moved yet.
                boolean asksLeader = entry.draining()
                        && !leader.leading()
                        && !request.getRead().getStale()
                        && !leader.leaderHint().isEmpty();
                return asksLeader
                        ? leader.unary(NodesGrpc.getGetNodeMethod(), request)
                        : CompletableFuture.completedFuture(reply(view, entry));
            }));
        });
    }

    private GetNodeResponse reply(StateView view, NodeEntry entry) {
        GetNodeResponse.Builder reply = GetNodeResponse.newBuilder()
                .setNode(entry.node())
                .setUsage(usage(entry))
                .setRevision(view.revision());
        if (entry.draining()) {
            reply.addAllDrainWaits(DrainWaits.of(view.state(), entry, Authorizer.tenantFilter(""), whyNotMoved));
        }
        return reply.build();
    }

    @Override
    public void cordonNode(CordonNodeRequest request, StreamObserver<CordonNodeResponse> caller) {
        Replies.mutation(request, caller, () -> cordons.cordon(request));
    }

    @Override
    public void uncordonNode(UncordonNodeRequest request, StreamObserver<UncordonNodeResponse> caller) {
        Replies.mutation(request, caller, () -> cordons.uncordon(request));
    }

    @Override
    public void cordonNodes(CordonNodesRequest request, StreamObserver<CordonNodesResponse> caller) {
        Replies.mutation(request, caller, () -> cordons.cordonAll(request));
    }

    @Override
    public void uncordonNodes(UncordonNodesRequest request, StreamObserver<CordonNodesResponse> caller) {
        Replies.mutation(request, caller, () -> cordons.uncordonAll(request));
    }

    @Override
    public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> caller) {
        Replies.read(caller, () -> {
            return pages.start(request.getRead(), request.getPage())
                    .thenApply(start -> list(request.getFilter(), start));
        });
    }

    @Override
    public void fenceNode(FenceNodeRequest request, StreamObserver<FenceNodeResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            Problems.require(Names.subdomainProblem("name", request.getName()));
            Problems.length("reason", request.getReason(), ApiLimits.REASON_CHARS_MAX / 2);
            if (!request.getPoweredOff()) {
                throw Problems.invalid("poweredOff: false (expected: true, to confirm that nothing on node "
                        + request.getName() + " runs any more)");
            }
            return mutations.submit(new Mutations.Mutation<>(
                    NodesGrpc.getFenceNodeMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder()
                            .setFenceNode(FenceNode.newBuilder()
                                    .setNode(request.getName())
                                    .setReason(request.getReason())
                                    .setExpectedEpoch(request.getExpectedEpoch())),
                    done -> FenceNodeResponse.newBuilder()
                            .setNode(done.outcome().getNode())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    @Override
    public void planNode(PlanNodeRequest request, StreamObserver<PlanNodeResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            Problems.require(Names.subdomainProblem("name", request.getName()));
            Problems.require(NodeRules.problem(request.getSpec()).map(problem -> "spec." + problem));
            if (request.getSpec().getDevicesList().stream().anyMatch(device -> device.getEnvCount() > 0)) {
                throw Problems.invalid(
                        "spec.devices.env: given (expected: none, since only a plug-in can give variables)");
            }
            return mutations.submit(new Mutations.Mutation<>(
                    NodesGrpc.getPlanNodeMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder()
                            .setPlanNode(PlanNode.newBuilder()
                                    .setNode(request.getName())
                                    .setSpec(request.getSpec())),
                    done -> PlanNodeResponse.newBuilder()
                            .setNode(done.outcome().getNode())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    @Override
    public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> caller) {
        Replies.mutation(request, caller, () -> {
            String tenant = Authorizer.tenant(request.getHeader().getTenant());
            Problems.require(Names.subdomainProblem("name", request.getName()));
            return mutations.submit(new Mutations.Mutation<>(
                    NodesGrpc.getRemoveNodeMethod(),
                    request,
                    tenant,
                    Envelope.newBuilder().setRemoveNode(RemoveNode.newBuilder().setNode(request.getName())),
                    done -> RemoveNodeResponse.newBuilder()
                            .setNode(done.outcome().getNode())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    @Override
    public void labelNode(LabelNodeRequest request, StreamObserver<LabelNodeResponse> caller) {
        Replies.mutation(
                request,
                caller,
                () -> mutations.submit(new Mutations.Mutation<>(
                        NodesGrpc.getLabelNodeMethod(),
                        request,
                        Authorizer.tenant(request.getHeader().getTenant()),
                        Envelope.newBuilder().setLabelNode(NodeLabelAdmission.admit(request)),
                        done -> LabelNodeResponse.newBuilder()
                                .setNode(done.outcome().getNode())
                                .setRevision(done.revision())
                                .build())));
    }

    /** Nodes that agree in this are alike to a client that sizes a job. */
    private record Shape(long coreMilli, long memoryBytes, long deviceMilli, String pool, List<String> classes) {
        static Shape of(NodeEntry entry) {
            var usage = entry.usage();
            NodeSpec spec = entry.node().getSpec();
            return new Shape(
                    usage.capacityCoreMilli(),
                    usage.capacityMemoryBytes(),
                    usage.capacityDeviceMilli(),
                    spec.getPool(),
                    spec.getJobClassesList());
        }
    }

    private ListNodesResponse list(NodeFilter filter, Pages.Start start) {
        ListNodesResponse.Builder reply =
                ListNodesResponse.newBuilder().setRevision(start.view().revision());
        PageFill fill = new PageFill(start);
        Predicate<Node> inBudget = membersOf(start.view().state(), filter.getBudget());
        Set<Shape> shapes = new HashSet<>();
        String last = "";
        for (NodeEntry entry : start.view().state().nodesAfter(start.afterKey())) {
            if (!passes(filter, entry)
                    || !inBudget.test(entry.node())
                    || (filter.getOnePerShape() && !shapes.add(Shape.of(entry)))) {
                continue;
            }
            if (fill.full()) {
                return reply.setPage(PageInfo.newBuilder().setNextPageToken(pages.next(start, last)))
                        .build();
            }
            Node shown = filter.getWithoutHardware() ? NodeSummaries.withoutHardware(entry.node()) : entry.node();
            reply.addNodes(shown).addUsages(usage(entry));
            fill.add(shown);
            last = entry.node().getName();
        }
        return reply.build();
    }

    /** Only the leader receives telemetry. */
    @Override
    public void listTelemetry(ListTelemetryRequest request, StreamObserver<ListTelemetryResponse> caller) {
        Replies.read(caller, () -> {
            Problems.range("page.size", request.getPage().getSize(), 0, ApiLimits.PAGE_SIZE_MAX);
            Problems.length("name", request.getName(), ApiLimits.NAME_CHARS_MAX);
            Problems.length("page.token", request.getPage().getToken(), ApiLimits.NAME_CHARS_MAX);
            return leader.leading()
                    ? CompletableFuture.completedFuture(telemetry(request))
                    : leader.unary(NodesGrpc.getListTelemetryMethod(), request);
        });
    }

    @Override
    public void getNodeTotals(GetNodeTotalsRequest request, StreamObserver<GetNodeTotalsResponse> caller) {
        Replies.read(caller, () -> {
            return leader.leading()
                    ? reads.linearizable()
                            .thenApply(
                                    view -> NodeTotals.of(view.state().nodes(), NodesService::usage, telemetry::last))
                    : leader.unary(NodesGrpc.getGetNodeTotalsMethod(), request);
        });
    }

    @Override
    public void listRefusedAgents(ListRefusedAgentsRequest request, StreamObserver<ListRefusedAgentsResponse> caller) {
        Replies.read(caller, () -> {
            return leader.leading()
                    ? CompletableFuture.completedFuture(ListRefusedAgentsResponse.newBuilder()
                            .addAllAgents(refusedAgents.all())
                            .build())
                    : leader.unary(NodesGrpc.getListRefusedAgentsMethod(), request);
        });
    }

    private ListTelemetryResponse telemetry(ListTelemetryRequest request) {
        ListTelemetryResponse.Builder reply = ListTelemetryResponse.newBuilder();
        UnaryOperator<NodeTelemetry> shown = request.getBrief() ? BriefTelemetry::of : UnaryOperator.identity();
        if (!request.getName().isEmpty()) {
            telemetry.reported(request.getName()).map(shown).ifPresent(reply::addNodes);
            return reply.build();
        }
        int requested = request.getPage().getSize();
        int size = requested == 0 ? ApiLimits.PAGE_SIZE_DEFAULT : requested;
        List<NodeTelemetry> nodes = telemetry.after(request.getPage().getToken(), size);
        nodes.stream().map(shown).forEach(reply::addNodes);
        if (nodes.size() == size) {
            // The name itself: such a list is of no revision that could be kept.
            reply.setPage(
                    PageInfo.newBuilder().setNextPageToken(nodes.get(size - 1).getNode()));
        }
        return reply.build();
    }

    /** Without a budget's name, all nodes pass. */
    private static Predicate<Node> membersOf(ClusterState state, String budget) {
        if (budget.isEmpty()) {
            return node -> true;
        }
        DomainAmount amount = state.domains()
                .get(DomainAmount.budgetLabel(budget))
                .orElseThrow(() -> Refused.of(
                        ErrorCode.ERROR_CODE_NOT_FOUND,
                        Names.message("budget", budget, "one that ssctl get budgets shows")));
        return amount::hasMember;
    }

    private static boolean passes(NodeFilter filter, NodeEntry entry) {
        return entry.node().getName().startsWith(filter.getNamePrefix())
                && (filter.getStatesCount() == 0
                        || filter.getStatesList()
                                .contains(entry.node().getStatus().getState()));
    }

    private static NodeUsage usage(NodeEntry entry) {
        var usage = entry.usage();
        return NodeUsage.newBuilder()
                .setCpuMillicoresTotal(usage.capacityCoreMilli())
                .setCpuMillicoresFree(entry.free().cores().totalMilli())
                .setMemoryBytesTotal(usage.capacityMemoryBytes())
                .setMemoryBytesFree(entry.free().memoryBytes())
                .setDevicesTotal((int) (usage.capacityDeviceMilli() / WHOLE_DEVICE_MILLI))
                .setDevicesFree((int) (entry.free().devices().totalMilli() / WHOLE_DEVICE_MILLI))
                .setDevicesAllocated(
                        (int) Math.ceilDiv(entry.occupied().devices().totalMilli(), WHOLE_DEVICE_MILLI))
                .setAllocations(usage.allocations())
                .setDevicesQuarantined(usage.quarantinedDevices())
                .addAllDeviceKinds(deviceKinds(entry))
                .build();
    }

    private static List<DeviceKindUsage> deviceKinds(NodeEntry entry) {
        List<Device> devices = entry.node().getSpec().getDevicesList();
        List<DeviceKind> kinds = devices.stream()
                .map(Device::getKind)
                .filter(kind -> kind != DeviceKind.UNRECOGNIZED)
                .distinct()
                .sorted()
                .toList();
        return kinds.size() < 2
                ? List.of()
                : kinds.stream()
                        .map(kind -> DeviceKindUsage.newBuilder()
                                .setKind(kind)
                                .setTotal(count(devices, kind, entry.capacity().devices()))
                                .setFree(count(devices, kind, entry.free().devices()))
                                .build())
                        .toList();
    }

    private static int count(List<Device> devices, DeviceKind kind, Shares shares) {
        long milli = devices.stream()
                .filter(device -> device.getKind() == kind)
                .mapToLong(device -> shares.milli(device.getOrdinal()))
                .sum();
        return (int) (milli / WHOLE_DEVICE_MILLI);
    }
}
