package io.surestate.server.subsystem.node.session;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LoseNode;
import io.surestate.log.v1.SuspectNode;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Proposals;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.statemachine.node.Leases;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The failure detector: suspects nodes that miss heartbeats, and marks them lost after lease plus margin. A new leader
 * grants every node one heartbeat timeout. Detection pauses if this loop was delayed or many nodes go silent at once
 * ({@link CorrelatedFailureGuard}). Leader loop only.
 */
public final class FailureDetector implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(FailureDetector.class);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Views views;
    private final ClusterClock clock;
    private final Proposals proposals;
    private final AgentHub hub;
    private final LongSupplier monotonicNanos;
    /** Nodes with a command in flight. */
    private final Set<String> inFlight = new HashSet<>();

    private long graceUntilNanos;
    private long lastPollNanos;
    /** The interval at that poll; the setting may have changed since. */
    private long lastHeartbeatNanos;

    private CorrelatedFailureGuard masses = new CorrelatedFailureGuard();

    public FailureDetector(ControllerContext context, AgentHub hub) {
        this.views = context.views();
        this.clock = context.clock();
        this.proposals = context.proposals();
        this.monotonicNanos = context.monotonicNanos();
        this.hub = hub;
    }

    @Override
    public void begin(long term) {
        inFlight.clear();
        lastPollNanos = monotonicNanos.getAsLong();
        graceUntilNanos = lastPollNanos + hub.silenceNanos();
        masses = new CorrelatedFailureGuard();
    }

    @Override
    public void end() {
        inFlight.clear();
    }

    @Override
    public void poll() {
        if (!views.newest().state().initialised()) {
            return;
        }
        long now = monotonicNanos.getAsLong();
        long heartbeatNanos = hub.settings().getHeartbeatMillis() * NANOS_PER_MILLI;
        if (now - lastPollNanos < heartbeatNanos / 4) {
            return;
        }
        long expectedNanos = Math.max(heartbeatNanos, lastHeartbeatNanos);
        lastHeartbeatNanos = heartbeatNanos;
        if (now - lastPollNanos > expectedNanos) {
            LOG.warn(
                    "Failure detection paused: the leader loop was delayed by {} ms",
                    (now - lastPollNanos) / NANOS_PER_MILLI);
            graceUntilNanos = now + hub.silenceNanos();
        }
        lastPollNanos = now;
        List<Node> silent = new ArrayList<>();
        int withAgents = 0;
        for (NodeEntry entry : views.newest().state().nodes()) {
            NodeStatus status = entry.node().getStatus();
            withAgents += status.getState() == NodeState.NODE_STATE_PLANNED ? 0 : 1;
            if (status.getState() == NodeState.NODE_STATE_SUSPECTED) {
                loseIfDue(entry.node());
            } else if (status.getState() == NodeState.NODE_STATE_READY
                    && hub.isOverdue(entry.node().getName())) {
                silent.add(entry.node());
            }
        }
        suspect(silent, withAgents, now);
    }

    private void suspect(List<Node> silent, int nodes, long now) {
        if (now < graceUntilNanos) {
            return;
        }
        if (masses.mayPass(silent.size(), nodes, now, hub.settings().getLeaseMillis() * NANOS_PER_MILLI)) {
            LOG.warn("Failure detection paused: {} of {} nodes went silent at once", silent.size(), nodes);
            graceUntilNanos = now + hub.silenceNanos();
            return;
        }
        silent.forEach(this::suspect);
    }

    private void suspect(Node node) {
        if (!inFlight.add(node.getName())) {
            return;
        }
        hub.suspicionProposed(node);
        String reason = "no heartbeat for " + hub.silenceNanos() / NANOS_PER_MILLI + " ms";
        LOG.info("Node {} suspected: {}", node.getName(), reason);
        Envelope.Builder command = Envelope.newBuilder()
                .setSuspectNode(SuspectNode.newBuilder()
                        .setNode(node.getName())
                        .setEpoch(node.getStatus().getEpoch())
                        .setReason(reason));
        proposals.propose(command, (outcome, failure) -> {
            inFlight.remove(node.getName());
            hub.suspicionDecided(node, outcome != null);
        });
    }

    private void loseIfDue(Node node) {
        long deadline = Leases.lossDueMillis(views.newest().state().meta(), node.getStatus());
        if (clock.millis() < deadline || !inFlight.add(node.getName())) {
            return;
        }
        LOG.warn(
                "Node {} lost: lease expired after {} missed heartbeats",
                node.getName(),
                NodeLimits.HEARTBEATS_MISSED_MAX);
        Envelope.Builder command = Envelope.newBuilder()
                .setLoseNode(LoseNode.newBuilder()
                        .setNode(node.getName())
                        .setEpoch(node.getStatus().getEpoch()));
        proposals.propose(command, (outcome, failure) -> inFlight.remove(node.getName()));
    }
}
