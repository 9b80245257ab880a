package io.surestate.server.subsystem.node.session;

import io.surestate.api.v1.HeartbeatAck;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.ServerMessage;
import io.surestate.server.controller.ControllerContext;
import io.surestate.statemachine.node.Leases;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Decides whether this server may grant a lease, and of what length. Thread-safe. */
final class LeaseGrants {
    private final ControllerContext context;

    /** This is the last term in which the controllers began. */
    private volatile Term term = new Term(Long.MIN_VALUE, Set.of());

    /** @param excluded has the nodes that need a session for a lease; they stay, since a proposal that failed may yet be committed */
    private record Term(long number, Set<String> excluded) {}

    LeaseGrants(ControllerContext context) {
        this.context = context;
    }

    void begin(long number) {
        term = new Term(number, ConcurrentHashMap.newKeySet());
    }

    /** This must precede the proposal. */
    void suspicionProposed(String node) {
        term.excluded().add(node);
    }

    /** An agent that cannot register must not keep its node ready by trying. */
    void registrationRejected(Hello hello) {
        if (mayRenewWithoutSession(hello)) {
            term.excluded().add(hello.getNodeName());
        }
    }

    /** Completes with whether a quorum has confirmed, after this call, that this server still leads. */
    CompletableFuture<Boolean> confirmLeadership() {
        return context.confirmLeadership(term.number()).handle((leads, failure) -> failure == null);
    }

    /** Acknowledges the heartbeat if it may renew the lease, and otherwise ignores it. */
    void renewWithoutSession(AgentLink link, Hello hello, long sequence) {
        if (!mayRenewWithoutSession(hello)) {
            return;
        }
        confirmLeadership().thenAccept(leads -> {
            if (leads && mayRenewWithoutSession(hello)) {
                link.send(ServerMessage.newBuilder()
                        .setHeartbeatAck(HeartbeatAck.newBuilder()
                                .setSequence(sequence)
                                .setLeaseMillis(millis())
                                .setFeatureLevel(state().meta().getFeatureLevel()))
                        .build());
            }
        });
    }

    /** Returns whether the ledger has this very agent process as a ready node, of which no suspicion can be in flight. */
    boolean mayRenewWithoutSession(Hello hello) {
        return !term.excluded().contains(hello.getNodeName())
                && state().node(hello.getNodeName())
                        .filter(NodeEntry::ready)
                        .map(NodeEntry::node)
                        .filter(node -> node.getId().equals(hello.getNodeId())
                                && node.getStatus().getBootId().equals(hello.getBootId())
                                && node.getStatus().getIncarnation().equals(hello.getIncarnation()))
                        .isPresent();
    }

    /** Returns the length of a lease that is renewed now. */
    long millis() {
        ClusterState state = state();
        return Leases.grantMillis(state.meta(), context.clock().millis())
                - ResourceKinds.SETTINGS.pendingReductionMillis(state);
    }

    private ClusterState state() {
        return context.views().newest().state();
    }
}
