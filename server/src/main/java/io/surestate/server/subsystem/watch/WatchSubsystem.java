package io.surestate.server.subsystem.watch;

import io.grpc.BindableService;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Streams of changes. */
public final class WatchSubsystem implements Subsystem {
    private static final long POLL_MILLIS = 1_000;

    private final ServerContext server;
    private final WatchService service;

    public WatchSubsystem(ServerContext server, WatchFeed feed) {
        this.server = server;
        WatchOpening opening = new WatchOpening(
                feed, server.api().reads(), server.controllers().views());
        ReplicaLag lag = new ReplicaLag(
                () -> server.api().reads().linearizable().thenApply(StateView::revision),
                () -> feed.newest().revision(),
                System::nanoTime);
        service = new WatchService(feed, opening, lag, server.threads().requests(), System::nanoTime);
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
                                "filter.brief",
                                "initial_list",
                                "stale",
                                "from_revision",
                                "resume_token"));
    }

    @Override
    public void start() {
        // A long pass of the scheduler on the leader loop must not hold watches up.
        server.threads()
                .timers("surestate-watch", 1)
                .scheduleWithFixedDelay(service::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
}
