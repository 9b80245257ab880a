package io.surestate.server.subsystem.node.session;

import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Node;
import io.surestate.server.controller.ControllerContext;
import io.surestate.statemachine.node.Leases;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Decides whether this server may grant a lease, and of what length. Only the leader loop changes it, and any thread may renew. */
final class LeaseGrants {
    private final ControllerContext context;

    /** This is the last term in which the controllers began. */
    private volatile Term term = new Term(Long.MIN_VALUE, Map.of());

    /** @param excluded has the nodes that get no lease ahead of the leader loop, even if the ledger shows them ready */
    private record Term(long number, Map<String, Exclusion> excluded) {}

    /**
     * An exclusion ends with the node's epoch, because the log rejects a suspicion of an earlier one.
     *
     * @param causes counts the suspicions that may yet be applied, and the rejected registrations
     */
    private record Exclusion(long epoch, int causes) {}

    LeaseGrants(ControllerContext context) {
        this.context = context;
    }

    void begin(long number) {
        term = new Term(number, new ConcurrentHashMap<>());
    }

    /** This must precede the proposal. */
    void suspicionProposed(Node node) {
        exclude(node);
    }

    /** The ledger shows the suspicion from now on. A proposal that failed may yet be committed, so it does not count. */
    void suspicionApplied(Node node) {
        Exclusion present = term.excluded().get(node.getName());
        if (present == null || present.epoch() != node.getStatus().getEpoch()) {
            return;
        }
        if (present.causes() == 1) {
            term.excluded().remove(node.getName());
        } else {
            term.excluded().put(node.getName(), new Exclusion(present.epoch(), present.causes() - 1));
        }
    }

    /** An agent that cannot register must not keep its node ready by trying. */
    void registrationRejected(Hello hello) {
        readyNode(hello).ifPresent(this::exclude);
    }

    private void exclude(Node node) {
        long epoch = node.getStatus().getEpoch();
        term.excluded()
                .compute(
                        node.getName(),
                        (name, before) -> new Exclusion(
                                epoch, before != null && before.epoch() == epoch ? before.causes() + 1 : 1));
    }

    /** Completes with whether a quorum has confirmed, after this call, that this server still leads. */
    CompletableFuture<Boolean> confirmLeadership() {
        return context.confirmLeadership(term.number()).handle((leads, failure) -> failure == null);
    }

    /** Acknowledges the heartbeat if it may renew the lease, and otherwise ignores it. */
    void renewWithoutSession(AgentLink link, Hello hello, long sequence) {
        whenConfirmed(() -> mayRenewWithoutSession(hello), () -> acknowledge(link, sequence));
    }

    /** Does the same within a session. Such a lease can start tasks, so the session must have the node's present epoch. */
    void renewAheadOfLoop(AgentSession session, long sequence) {
        whenConfirmed(
                () -> renewableNode(session.hello())
                        .filter(node -> node.getStatus().getEpoch() == session.epoch())
                        .isPresent(),
                () -> {
                    session.acknowledgedAheadOfLoop(sequence);
                    acknowledge(session.link(), sequence);
                });
    }

    private void whenConfirmed(BooleanSupplier mayRenew, Runnable renewal) {
        if (mayRenew.getAsBoolean()) {
            confirmLeadership().thenAccept(leads -> {
                if (leads && mayRenew.getAsBoolean()) {
                    renewal.run();
                }
            });
        }
    }

    private void acknowledge(AgentLink link, long sequence) {
        link.send(AgentSession.heartbeatAck(sequence, millis(), state().meta().getFeatureLevel(), List.of()));
    }

    boolean mayRenewWithoutSession(Hello hello) {
        return renewableNode(hello).isPresent();
    }

    /** Returns the agent's ready node, unless a suspicion of it can be in flight. */
    private Optional<Node> renewableNode(Hello hello) {
        // A suspicion reaches the ledger before its exclusion ends, so only this order of the two reads cannot miss it.
        Exclusion exclusion = term.excluded().get(hello.getNodeName());
        return readyNode(hello)
                .filter(node -> exclusion == null
                        || exclusion.epoch() < node.getStatus().getEpoch());
    }

    /** Returns the node if the ledger has it as ready, with this very agent process. */
    private Optional<Node> readyNode(Hello hello) {
        return state().node(hello.getNodeName())
                .filter(NodeEntry::ready)
                .map(NodeEntry::node)
                .filter(node -> node.getId().equals(hello.getNodeId())
                        && node.getStatus().getBootId().equals(hello.getBootId())
                        && node.getStatus().getIncarnation().equals(hello.getIncarnation()));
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
