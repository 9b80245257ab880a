package io.surestate.server.subsystem.service;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.scheduler.cluster.PublishedQueue;
import io.surestate.server.api.Callers;
import io.surestate.server.controller.Controller;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.node.telemetry.ProbeResults;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Services: their controller, the check of their templates, and their metrics. */
public final class ServiceSubsystem implements Subsystem {
    private final ServerContext server;
    private final ReplicaAdmission admission;
    private final ServiceController controller;

    /** See {@link ServiceController.Sources} for {@code blockedStops}. */
    public ServiceSubsystem(
            ServerContext server,
            ReplicaAdmission admission,
            ProbeResults probes,
            List<Supplier<Map<String, Integer>>> blockedStops,
            Supplier<Optional<PublishedQueue>> queue) {
        this.server = server;
        this.admission = admission;
        this.controller = new ServiceController(
                server.controllers(),
                new ServiceController.Sources(probes, blockedStops, queue, admission::admit),
                server.threads().timers("surestate-services", 1));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(controller);
    }

    @Override
    public Optional<String> conflict(StateView view, ConfigResource resource) {
        return resource.hasService()
                ? admission.problem(
                        view, resource.getService(), Callers.current().getPrincipal())
                : Optional.empty();
    }

    @Override
    public void start() {
        server.meters().collect(samples -> {
            if (server.log().leadership().ready()) {
                ClusterState state = server.controllers().views().newest().state();
                ReadyReplicas.services(state).values().forEach(service -> sample(state, service, samples));
            }
        });
    }

    private static void sample(ClusterState state, Service service, Samples samples) {
        ServiceStatus status = service.getStatus();
        String[] labels = {service.getTenant(), service.getName()};
        samples.add(Metric.SERVICE_REPLICAS_DESIRED, status.getDesired(), labels);
        samples.add(
                Metric.SERVICE_REPLICAS_READY, ReadyReplicas.of(state, service).size(), labels);
        samples.add(
                Metric.SERVICE_ROLLOUT_FAILED,
                status.getRollout() == RolloutState.ROLLOUT_STATE_FAILED ? 1 : 0,
                labels);
    }
}
