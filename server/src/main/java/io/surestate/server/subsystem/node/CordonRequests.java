package io.surestate.server.subsystem.node;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.CordonNodeResponse;
import io.surestate.api.v1.CordonNodesRequest;
import io.surestate.api.v1.CordonNodesResponse;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.api.v1.UncordonNodeResponse;
import io.surestate.api.v1.UncordonNodesRequest;
import io.surestate.log.v1.ChangeCordons;
import io.surestate.log.v1.ChangedCordons;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.UncordonNode;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.api.request.NamedNodes;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.commit.CommandOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Validates and commits the requests that cordon, drain or open nodes. Thread-safe. */
record CordonRequests(Mutations mutations) {

    CompletableFuture<CordonNodeResponse> cordon(CordonNodeRequest request) {
        String tenant = Authorizer.tenant(request.getHeader().getTenant());
        checkNode(request.getName(), request.getExpectedEpoch());
        CordonNode.Builder command = admit(request.getReason(), request.getDrain(), request.getDeadlineAfterMillis())
                .setNode(request.getName())
                .setOwner(program(request.getOwner()))
                .setExpectedEpoch(request.getExpectedEpoch());
        return mutations.submit(new Mutations.Mutation<>(
                NodesGrpc.getCordonNodeMethod(),
                request,
                tenant,
                Envelope.newBuilder().setCordonNode(command),
                done -> CordonNodeResponse.newBuilder()
                        .setNode(done.outcome().getNode())
                        .setRevision(done.revision())
                        .build()));
    }

    CompletableFuture<UncordonNodeResponse> uncordon(UncordonNodeRequest request) {
        String tenant = Authorizer.tenant(request.getHeader().getTenant());
        checkNode(request.getName(), request.getExpectedEpoch());
        UncordonNode.Builder command = UncordonNode.newBuilder()
                .setNode(request.getName())
                .setDrain(request.getDrain())
                .setOwner(owner(request.getOwner()))
                .setExpectedEpoch(request.getExpectedEpoch());
        return mutations.submit(new Mutations.Mutation<>(
                NodesGrpc.getUncordonNodeMethod(),
                request,
                tenant,
                Envelope.newBuilder().setUncordonNode(command),
                done -> UncordonNodeResponse.newBuilder()
                        .setNode(done.outcome().getNode())
                        .setRevision(done.revision())
                        .build()));
    }

    CompletableFuture<CordonNodesResponse> cordonAll(CordonNodesRequest request) {
        ChangeCordons change = ChangeCordons.newBuilder()
                .setCordon(admit(request.getReason(), request.getDrain(), request.getDeadlineAfterMillis()))
                .build();
        return submit(
                NodesGrpc.getCordonNodesMethod(),
                request,
                request.getHeader(),
                request.getNodesList(),
                program(request.getOwner()),
                change);
    }

    CompletableFuture<CordonNodesResponse> uncordonAll(UncordonNodesRequest request) {
        ChangeCordons change = ChangeCordons.newBuilder()
                .setUncordon(UncordonNode.newBuilder().setDrain(request.getDrain()))
                .build();
        return submit(
                NodesGrpc.getUncordonNodesMethod(),
                request,
                request.getHeader(),
                request.getNodesList(),
                owner(request.getOwner()),
                change);
    }

    private <Q extends Message> CompletableFuture<CordonNodesResponse> submit(
            MethodDescriptor<Q, CordonNodesResponse> method,
            Q request,
            RequestHeader header,
            List<String> words,
            String owner,
            ChangeCordons change) {
        String tenant = Authorizer.tenant(header.getTenant());
        words.stream()
                .filter(word -> !DomainNames.isDomain(word))
                .forEach(name -> Problems.require(Names.subdomainProblem("nodes", name)));
        if (!owner.isEmpty() && NamedNodes.hasDomain(words)) {
            throw Problems.invalid(Names.message("owner", owner, "none with a domain, which owns its closures"));
        }
        return mutations.submit(
                method,
                request,
                view -> !NamedNodes.hasDomain(words),
                view -> new Mutations.Mutation<>(
                        method,
                        request,
                        tenant,
                        Envelope.newBuilder()
                                .setChangeCordons(ClosureTargets.addTo(change.toBuilder(), view.state(), words, owner)),
                        CordonRequests::reply));
    }

    private static String program(String owner) {
        if (!owner.isEmpty()) {
            Problems.require(Names.labelProblem("owner", owner));
        }
        return owner;
    }

    private static String owner(String owner) {
        Problems.length("owner", owner, ApiLimits.REASON_CHARS_MAX);
        return DomainNames.isDomain(owner) ? owner : program(owner);
    }

    private static CordonNodesResponse reply(CommandOutcome done) {
        ChangedCordons changed = done.outcome().getChangedCordons();
        CordonNodesResponse.Builder reply = CordonNodesResponse.newBuilder()
                .setAccepted(changed.getAccepted())
                .setRefused(changed.getRefused())
                .setRevision(done.revision());
        if (changed.hasFirstRefusal()) {
            reply.setFirstRefusal(Refused.detail(
                    changed.getFirstRefusal().getCode(),
                    changed.getFirstRefusal().getMessage()));
        }
        return reply.build();
    }

    private static void checkNode(String name, long expectedEpoch) {
        Problems.require(Names.subdomainProblem("name", name));
        Problems.range("expectedEpoch", expectedEpoch, 0, Long.MAX_VALUE);
    }

    private static CordonNode.Builder admit(String reason, boolean drain, long deadline) {
        Problems.length("reason", reason, ApiLimits.REASON_CHARS_MAX / 2);
        if (deadline != 0 && !drain) {
            throw Problems.invalid("deadline: " + deadline + " ms (expected: with a drain alone)");
        }
        if (deadline != 0) {
            Problems.duration(
                    "deadline", deadline, NodeLimits.DRAIN_DEADLINE_MILLIS_MIN, NodeLimits.DRAIN_DEADLINE_MILLIS_MAX);
        }
        return CordonNode.newBuilder().setReason(reason).setDrain(drain).setDeadlineAfterMillis(deadline);
    }
}
