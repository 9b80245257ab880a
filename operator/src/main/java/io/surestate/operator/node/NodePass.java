package io.surestate.operator.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.surestate.operator.access.ClusterCredentials;
import io.surestate.operator.access.Keyring;
import io.surestate.operator.access.RegisteredNodes.RegisteredNode;
import io.surestate.operator.crd.Problem;
import io.surestate.operator.kube.Metadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One reconciliation of a cluster's nodes.
 *
 * @param registered the nodes in Surestate, from a read that succeeded
 */
record NodePass(
        NodeCaches caches,
        AgentObjects objects,
        AgentRollout rollout,
        DrainMirror drains,
        ClusterCredentials credentials,
        Map<String, RegisteredNode> registered) {

    /** Reconciles one node, and returns what it still waits for. */
    Optional<Problem> run(String name) {
        Optional<Node> node = Optional.ofNullable(caches.nodes().getByKey(name));
        DrainRules rules = new DrainRules(
                node.filter(found -> Boolean.TRUE.equals(found.getSpec().getUnschedulable()))
                        .isPresent(),
                node.filter(found -> !Metadata.annotation(found, DrainMirror.CORDONED)
                                .isEmpty())
                        .isPresent(),
                node.filter(objects::selects).isEmpty(),
                Optional.ofNullable(registered.get(name)));
        drains.mirror(name, node, rules);
        if (rules.drained()) {
            rollout.release(name);
        }
        if (!rules.leaving()) {
            return runAgent(node.orElseThrow(), rules);
        }
        if (rules.drained()) {
            rollout.remove(name);
            return Optional.empty();
        }
        Optional.ofNullable(rollout.agents().get(name)).ifPresent(agent -> certify(name, agent));
        return Optional.of(new Problem(
                "Draining",
                "Node " + name + " is no longer selected, and keeps its agent until it is empty. See: ssctl node get "
                        + name));
    }

    private Optional<Problem> runAgent(Node node, DrainRules rules) {
        String name = node.getMetadata().getName();
        DaemonSet agent = rollout.run(node, rules.drained());
        certify(name, agent);
        if (rules.registered().filter(RegisteredNode::ready).isPresent()
                && AgentObjects.rolledOut(agent)
                && rollout.isCurrent(agent, node)) {
            return Optional.empty();
        }
        return Optional.of(rollout.trouble(name)
                .map(trouble -> new Problem("AgentFailing", "The agent on " + name + " does not run. " + trouble))
                .orElseGet(() -> new Problem("WaitingForAgent", "Waiting for the agent on " + name + ".")));
    }

    private void certify(String node, DaemonSet agent) {
        String secret = objects.names().agent(node);
        credentials.authority().ifPresent(authority -> {
            Keyring keys = new Keyring(
                            credentials.secrets().cached(secret),
                            authority,
                            objects.spec().certificateLifetime(),
                            credentials.now())
                    .certify(Keyring.CLIENT, node, "agent", List.of());
            credentials.secrets().write(objects.names().cluster(), secret, keys.files(), Optional.of(agent));
        });
    }
}
