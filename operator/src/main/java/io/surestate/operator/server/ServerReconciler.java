package io.surestate.operator.server;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.surestate.client.SurestateException;
import io.surestate.operator.access.ClusterCredentials;
import io.surestate.operator.access.Connections;
import io.surestate.operator.access.SecretStore;
import io.surestate.operator.crd.Problem;
import io.surestate.operator.crd.StatusUpdate;
import io.surestate.operator.crd.SurestateCluster;
import io.surestate.operator.kube.ApiServerOutages;
import io.surestate.operator.kube.Installation;
import io.surestate.operator.spec.ClusterSpec;
import java.net.HttpURLConnection;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/** The controller of a cluster's servers. It polls, because Kubernetes has no event for a change of leader or role. */
public final class ServerReconciler implements Reconciler<SurestateCluster> {
    private static final Duration WHILE_CHANGING = Duration.ofSeconds(1);
    private static final Duration WHILE_STEADY = Duration.ofSeconds(5);

    private final Installation installation;
    private final SecretStore secrets;
    private final Connections connections;
    private final ApiServerOutages outages;
    private final Clock clock;

    public ServerReconciler(
            Installation installation,
            SecretStore secrets,
            Connections connections,
            ApiServerOutages outages,
            Clock clock) {
        this.installation = installation;
        this.secrets = secrets;
        this.connections = connections;
        this.outages = outages;
        this.clock = clock;
    }

    @Override
    public UpdateControl<SurestateCluster> reconcile(SurestateCluster cluster, Context<SurestateCluster> context) {
        Instant now = clock.instant();
        var status = new StatusUpdate<>(cluster, now, "clusterId", "leader", "featureLevel", "version", "lastBackup");
        var credentials = new ClusterCredentials(
                secrets, connections.names(cluster.getMetadata().getName()), now);
        var spec = new ClusterSpec(cluster.specCopy(), installation.image());
        Progress progress;
        try {
            progress = new ServerPass(installation.kubernetes(), connections, credentials, cluster, spec, status).run();
        } catch (Problem problem) {
            progress = Progress.of(problem);
        } catch (SurestateException refused) {
            progress = new Progress("Retrying", String.valueOf(refused.getMessage()), false);
        } catch (KubernetesClientException failed) {
            if (failed.getCode() <= 0 || failed.getCode() >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
                outages.failed(now);
            }
            throw failed;
        }
        progress.report(status, credentials.expiryWarning());
        outages.report(status, now);
        status.fields().put("observedGeneration", cluster.getMetadata().getGeneration());
        return status.again(progress.equals(Progress.READY) ? WHILE_STEADY : WHILE_CHANGING);
    }
}
