package io.surestate.server.subsystem.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.HookFailure;
import io.surestate.api.v1.NodeHealth;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RemediateNode;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.statemachine.health.Remediation;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains and repairs the nodes that failed hooks have cordoned, within the shares that the cluster's settings allow. It keeps no state
 * but its commands in flight: a repair is in the log before the agent hears of it, so a new leader counts it too.
 */
final class RemediationController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(RemediationController.class);
    private static final long POLL_MILLIS = 500;
    private static final int COMMANDS_MAX = 100;

    private final ControllerContext context;
    private int inFlight;
    private long nextPollMillis;
    private boolean drainsPaused;

    RemediationController(ControllerContext context) {
        this.context = context;
    }

    @Override
    public void begin(long term) {
        end();
    }

    @Override
    public void poll() {
        if (inFlight > 0 || context.clock().millis() < nextPollMillis) {
            return;
        }
        nextPollMillis = context.clock().millis() + POLL_MILLIS;
        ClusterState state = context.views().newest().state();
        List<NodeEntry> unhealthy = state.cordonedNodes().stream()
                .filter(node -> node.node().getStatus().hasHealth())
                .toList();
        if (unhealthy.isEmpty()) {
            drainsPaused = false;
            return;
        }
        ClusterSettings settings =
                ResourceKinds.SETTINGS.in(state).values().iterator().next();
        long nodes = state.nodes().stream().filter(NodeEntry::registered).count();
        drain(
                unhealthy,
                NodeLimits.share(
                        nodes,
                        settings.hasDrainPercent() ? settings.getDrainPercent() : NodeLimits.DRAIN_PERCENT_DEFAULT));
        repair(
                unhealthy,
                NodeLimits.share(
                        nodes,
                        settings.hasRepairPercent() ? settings.getRepairPercent() : NodeLimits.REPAIR_PERCENT_DEFAULT));
    }

    /** When many nodes fail at once, the check or something that they share is broken, and moving jobs would only restart them. */
    private void drain(List<NodeEntry> unhealthy, long failingMax) {
        long failing = unhealthy.stream()
                .filter(NodeEntry::ready)
                .filter(node -> health(node).getFailuresList().stream().anyMatch(HookFailure::getDrain))
                .count();
        boolean paused = failing > failingMax;
        if (paused && !drainsPaused) {
            LOG.warn("Automatic drains paused: checks fail on {} nodes, drainPercent allows {}", failing, failingMax);
        }
        drainsPaused = paused;
        if (!paused) {
            unhealthy.stream()
                    .filter(Remediation::needsDrain)
                    .limit(COMMANDS_MAX)
                    .forEach(node -> propose(node, false));
        }
    }

    /** A node that does not come back keeps counting, so that a harmful repair stops by itself. */
    private void repair(List<NodeEntry> unhealthy, long repairingMax) {
        long repairing = unhealthy.stream()
                .filter(node -> health(node).getRepairId() != 0
                        && health(node).getMaintenance().isEmpty())
                .count();
        unhealthy.stream()
                .filter(Remediation::needsRepair)
                .sorted(Comparator.comparingInt(node -> health(node).getRepairs()))
                .limit(Math.max(0, Math.min(COMMANDS_MAX, repairingMax - repairing)))
                .forEach(node -> propose(node, true));
    }

    private static NodeHealth health(NodeEntry node) {
        return node.node().getStatus().getHealth();
    }

    private void propose(NodeEntry node, boolean repair) {
        String name = node.node().getName();
        LOG.info(
                "{} node {}: {}",
                repair ? "Repairing" : "Draining",
                name,
                node.node().getStatus().getCordon().getReason());
        inFlight++;
        context.proposals()
                .propose(
                        Envelope.newBuilder()
                                .setRemediateNode(
                                        RemediateNode.newBuilder().setNode(name).setRepair(repair)),
                        (outcome, failure) -> inFlight--);
    }

    @Override
    public void end() {
        inFlight = 0;
        nextPollMillis = 0;
        drainsPaused = false;
    }
}
