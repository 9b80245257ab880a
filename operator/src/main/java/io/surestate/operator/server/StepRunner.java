package io.surestate.operator.server;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.surestate.api.v1.AddServerRequest;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.RemoveServerRequest;
import io.surestate.client.ClusterClient;
import io.surestate.operator.access.Connections;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out a step on the objects from which it was decided. */
record StepRunner(KubernetesClient kubernetes, ClusterClient client, Workload workload) {
    private static final Logger LOG = LoggerFactory.getLogger(StepRunner.class);
    private static final String MARK = "{\"metadata\":{\"annotations\":{\"" + Workload.REPLACE + "\":\"true\"}}}";

    void run(Step step) {
        int ordinal = step.ordinal();
        String id = workload.names().server(ordinal);
        switch (step.action()) {
            case RESTART -> deletePod(ordinal);
            case ADD ->
                client.call(
                        ClusterGrpc.getAddServerMethod(),
                        AddServerRequest.newBuilder()
                                .setClientAddress(workload.names().clientAddress(ordinal))
                                .build(),
                        Connections.TIMEOUT);
            case MARK_VOLUME ->
                workload.claim(ordinal)
                        .ifPresent(
                                claim -> kubernetes.resource(claim).patch(PatchContext.of(PatchType.JSON_MERGE), MARK));
            case REMOVE ->
                client.call(
                        ClusterGrpc.getRemoveServerMethod(),
                        RemoveServerRequest.newBuilder().setServerId(id).build(),
                        Connections.TIMEOUT);
            case DELETE_VOLUME -> {
                // Kubernetes keeps a claim until its pod is gone.
                workload.claim(ordinal)
                        .ifPresent(claim -> kubernetes.resource(claim).delete());
                deletePod(ordinal);
            }
            case WAIT -> {
                return;
            }
        }
        LOG.info("Step taken: action={} server={}", step.action(), id);
    }

    private void deletePod(int ordinal) {
        workload.pod(ordinal).ifPresent(pod -> kubernetes.resource(pod).delete());
    }
}
