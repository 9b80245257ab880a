package io.surestate.operator.node;

import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.surestate.client.ClusterClient;
import io.surestate.client.SurestateException;
import io.surestate.operator.access.ClusterCredentials;
import io.surestate.operator.access.Connections;
import io.surestate.operator.access.RegisteredNodes;
import io.surestate.operator.access.SecretStore;
import io.surestate.operator.crd.Problem;
import io.surestate.operator.crd.StatusUpdate;
import io.surestate.operator.crd.SurestateCluster;
import io.surestate.operator.kube.Applier;
import io.surestate.operator.kube.Installation;
import io.surestate.operator.spec.ClusterSpec;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The controller of a cluster's agents and drains. While the cluster does not answer, it changes nothing. */
public final class NodeReconciler implements Reconciler<SurestateCluster> {
    private static final String CONDITION = "AgentsReady";
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final Installation installation;
    private final NodeCaches caches;
    private final SecretStore secrets;
    private final Connections connections;
    private final Clock clock;

    public NodeReconciler(
            Installation installation, NodeCaches caches, SecretStore secrets, Connections connections, Clock clock) {
        this.installation = installation;
        this.caches = caches;
        this.secrets = secrets;
        this.connections = connections;
        this.clock = clock;
    }

    @Override
    public UpdateControl<SurestateCluster> reconcile(SurestateCluster cluster, Context<SurestateCluster> context) {
        var status = new StatusUpdate<>(cluster, clock.instant(), "agents");
        if (cluster.status("version").isMissingNode()) {
            status.condition(CONDITION, false, "WaitingForServers", "Agents start when all servers run.");
            return status.again(PERIOD);
        }
        try {
            reconcileNodes(cluster, status);
        } catch (Problem problem) {
            status.condition(CONDITION, false, problem.reason(), problem.message());
        } catch (SurestateException noAnswer) {
            status.condition(
                    CONDITION,
                    false,
                    "ClusterUnavailable",
                    "Agents and drains stay as they are: " + noAnswer.getMessage());
        }
        return status.again(PERIOD);
    }

    private void reconcileNodes(SurestateCluster cluster, StatusUpdate<SurestateCluster> status) {
        KubernetesClient kubernetes = installation.kubernetes();
        String name = cluster.getMetadata().getName();
        ClusterClient client = connections.to(name);
        AgentObjects objects = new AgentObjects(
                connections.names(name),
                new ClusterSpec(cluster.specCopy(), installation.image()),
                cluster.status("clusterId").asText(),
                cluster.status("version").asText());
        objects.spec().validateAgents();
        new Applier(kubernetes).apply(objects.guardBudget(), PodDisruptionBudget.class, cluster);
        AgentRollout rollout = new AgentRollout(kubernetes, caches, cluster, objects);
        NodePass pass = new NodePass(
                caches,
                objects,
                rollout,
                new DrainMirror(kubernetes, client),
                new ClusterCredentials(secrets, objects.names(), clock.instant()),
                RegisteredNodes.list(client));
        SortedSet<String> nodes = new TreeSet<>(rollout.agents().keySet());
        caches.nodes().list().stream()
                .filter(objects::selects)
                .forEach(node -> nodes.add(node.getMetadata().getName()));

        List<Problem> pending = new ArrayList<>();
        for (String node : nodes) {
            try {
                pass.run(node).ifPresent(pending::add);
            } catch (Problem problem) {
                pending.add(problem);
            } catch (KubernetesClientException | SurestateException failed) {
                pending.add(new Problem("Retrying", "Node " + node + ": " + failed.getMessage()));
            }
        }
        status.fields().put("agents", (nodes.size() - pending.size()) + "/" + nodes.size());
        pending.stream()
                .min(Comparator.comparing(problem -> problem.reason().equals("WaitingForAgent")))
                .ifPresentOrElse(
                        first -> status.condition(CONDITION, false, first.reason(), first.message()),
                        () -> status.condition(
                                CONDITION, true, "Reconciled", nodes.size() + " nodes match spec.agent.nodeSelector."));
    }
}
