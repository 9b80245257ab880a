package io.surestate.server.subsystem.region;

import io.grpc.BindableService;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.RegionsGrpc;
import io.surestate.server.controller.Controller;
import io.surestate.server.federation.RegionChannels;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.server.replication.apply.ChangedJobs;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Regions. Its threads and connections start with the first region that is registered. */
public final class RegionSubsystem implements Subsystem {
    private static final int WAITING_MAX = 256;

    private final RegionChannels channels;
    private final boolean encrypted;
    private final RegionController controller;
    private final RegionsService service;

    /** @param encrypted whether this cluster has TLS */
    public RegionSubsystem(
            ServerContext server,
            RegionChannels channels,
            JobImporter importer,
            boolean encrypted,
            Consumer<ApplyListeners> listen) {
        this.channels = channels;
        this.encrypted = encrypted;
        ChangedJobs changes = new ChangedJobs();
        listen.accept(changes);
        controller = new RegionController(
                server.controllers(),
                changes,
                channels,
                importer,
                server.threads().timers("surestate-region-calls", 1));
        service = new RegionsService(
                server, controller, importer, server.threads().worker("surestate-region-imports", WAITING_MAX));
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(
                new Route<>("GET /v1/regions", RegionsGrpc.getListRegionsMethod(), "List this region and its peers"));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(controller);
    }

    @Override
    public Optional<String> problem(ConfigResource resource) {
        return resource.hasRegion() ? RegionAdmission.problem(resource.getRegion(), encrypted) : Optional.empty();
    }

    @Override
    public Job admit(ClusterState state, Job job) {
        RegionAdmission.check(state, job.getSpec());
        return job;
    }

    @Override
    public void close() {
        channels.close();
    }
}
