package io.surestate.server.subsystem.watch;

import io.grpc.BindableService;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.server.replication.peer.GrpcPeers;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.transport.rest.Route;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Streams of changes. */
public final class WatchSubsystem implements Subsystem {
    private static final long POLL_MILLIS = 1_000;

    private final ServerContext server;
    private final WatchService service;

    public WatchSubsystem(ServerContext server, WatchFeed feed) {
        this.server = server;
        WatchOpening opening = new WatchOpening(
                feed, server.api().reads(), server.controllers().views());
        service = new WatchService(feed, opening, server.threads().requests(), System::nanoTime);
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(
                new Route<>("GET /v1/watch", WatchGrpc.getWatchChangesMethod(), "Watch changes as server-sent events")
                        .bind(
                                "filter.tenant",
                                "filter.node",
                                "filter.job_uid",
                                "filter.label_selector",
                                "filter.resource_kinds",
                                "filter.job_summaries",
                                "initial_list",
                                "from_revision",
                                "resume_token"));
    }

    @Override
    public void start() {
        server.threads().repeat(service::poll, POLL_MILLIS);
        ReplicaLag lag =
                new ReplicaLag(() -> server.controllers().views().newest().revision(), this::readIndexesOfOthers);
        server.threads().repeat(() -> service.endIfStalled(lag), POLL_MILLIS);
    }

    private Stream<CompletableFuture<Long>> readIndexesOfOthers() {
        return server.log().voters().stream()
                .filter(voter -> !voter.id().equals(server.serverId()))
                .map(voter -> new GrpcPeers(server.channels()).readIndex(voter.id()));
    }
}
