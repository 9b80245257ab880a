package io.surestate.operator.server;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.surestate.client.ClusterClient;
import io.surestate.operator.access.ClusterCredentials;
import io.surestate.operator.access.Connections;
import io.surestate.operator.crd.Problem;
import io.surestate.operator.crd.StatusUpdate;
import io.surestate.operator.crd.SurestateCluster;
import io.surestate.operator.kube.Applier;
import io.surestate.operator.spec.ClusterSpec;
import io.surestate.operator.spec.Release;
import java.util.Optional;

/** One reconciliation of a cluster's servers: it observes, applies the objects, and takes at most one step. */
record ServerPass(
        KubernetesClient kubernetes,
        Connections connections,
        ClusterCredentials credentials,
        SurestateCluster cluster,
        ClusterSpec spec,
        StatusUpdate<SurestateCluster> status) {
    private static final int UID_CHARS = 8;

    /** Throws a {@link Problem} before it changes a server, if the spec or a Secret is wrong. */
    Progress run() {
        Workload workload = Workload.read(kubernetes, credentials.names());
        Membership membership = observe(workload);
        if (workload.clusterId().isEmpty() && !cluster.status("leader").isMissingNode()) {
            throw Progress.dataLost();
        }
        String tokenSha256 =
                credentials.reconcile(cluster, spec, workload.clusterId().isPresent());
        spec.validate();
        Release release = Release.of(spec.version());
        int level = status.fields().path("featureLevel").asInt();
        release.requireSupports(level);

        String clusterId = workload.clusterId().orElseGet(this::newClusterId);
        status.fields().put("clusterId", clusterId);
        ServerObjects objects = new ServerObjects(workload.names(), spec, clusterId);
        boolean bootstrap = workload.isNew() && !membership.quorum();
        ObjectNode template = objects.podTemplate(tokenSha256, bootstrap);
        ServerPlanner planner = new ServerPlanner(
                membership.members(workload, ServerObjects.digest(template)),
                spec.servers(),
                membership.quorum(),
                workload.hasBootstrapPod());
        Applier applier = new Applier(kubernetes);
        applier.apply(objects.headlessService(), Service.class, cluster);
        applier.apply(objects.clientService(), Service.class, cluster);
        applier.apply(objects.disruptionBudget(), PodDisruptionBudget.class, cluster);
        int replicas = bootstrap ? 1 : planner.replicas(workload.replicas());
        StatefulSet applied = applier.apply(objects.statefulSet(template, replicas), StatefulSet.class, cluster);

        Optional<Step> step = planner.next();
        if (step.isPresent()) {
            // Until its controller has seen the StatefulSet, a deleted pod would come back as it was.
            if (applied.getStatus() != null
                    && applied.getMetadata()
                            .getGeneration()
                            .equals(applied.getStatus().getObservedGeneration())) {
                new StepRunner(kubernetes, client(), workload).run(step.get());
            }
            return Progress.of(step.get(), planner, workload, bootstrap);
        }
        status.fields().put("version", release.version());
        scheduleBackups(objects, applier);
        if (level < release.featureLevel() && spec.raiseFeatureLevel()) {
            return new FeatureLevelUpgrade(kubernetes, client(), name()).raiseTo(release);
        }
        return Progress.READY;
    }

    private Membership observe(Workload workload) {
        Membership membership;
        try {
            membership = Membership.read(client(), workload);
        } catch (Problem noCertificateYet) {
            membership = Membership.UNKNOWN;
        }
        long healthy = membership.members(workload, "").stream()
                .filter(Member::healthy)
                .count();
        status.fields().put("servers", healthy + "/" + spec.servers());
        membership
                .status()
                .ifPresent(answer -> status.fields()
                        .put("leader", answer.getLeaderId())
                        .put("featureLevel", answer.getMeta().getFeatureLevel()));
        if (membership.quorum()) {
            status.condition("Available", true, "Quorum", "The cluster accepts writes.");
        } else {
            status.condition("Available", false, "NoQuorum", "No leader with a quorum answers.");
        }
        return membership;
    }

    private void scheduleBackups(ServerObjects objects, Applier applier) {
        if (spec.at("/backup").isObject()) {
            CronJobStatus runs = applier.apply(objects.backupCronJob(), CronJob.class, cluster)
                    .getStatus();
            status.fields()
                    .put(
                            "lastBackup",
                            Optional.ofNullable(runs)
                                    .map(CronJobStatus::getLastSuccessfulTime)
                                    .orElse("none"));
        } else {
            kubernetes.batch().v1().cronjobs().withName(objects.backupName()).delete();
        }
    }

    /** A restored cluster must have an id that was never used. */
    private String newClusterId() {
        return name() + "-" + cluster.getMetadata().getUid().substring(0, UID_CHARS);
    }

    private ClusterClient client() {
        return connections.to(name());
    }

    private String name() {
        return cluster.getMetadata().getName();
    }
}
