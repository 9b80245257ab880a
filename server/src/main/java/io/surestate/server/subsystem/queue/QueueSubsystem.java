package io.surestate.server.subsystem.queue;

import io.grpc.BindableService;
import io.surestate.api.v1.Job;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** The queue with its estimates and explanations, tenants and advance reservations. */
public final class QueueSubsystem implements Subsystem {
    private static final int FORECAST_THREADS = 3;

    private final ServerContext server;
    private final WarmUp warmUp;
    private final QueueQueries queries;
    private final SchedulingService service;

    public QueueSubsystem(
            ServerContext server,
            SchedulingLoop scheduling,
            RemoteJobs remote,
            BiFunction<ClusterState, Job, Job> completeDraft) {
        this.server = server;
        warmUp = new WarmUp(
                () -> server.controllers().views().newest().state().pending().size(), scheduling::dryRun);
        queries = new QueueQueries(
                server.controllers(),
                scheduling,
                remote,
                ForecastThreads.of(
                        server.threads().timers("surestate-forecast", FORECAST_THREADS),
                        server.controllers().monotonicNanos()),
                server.threads().worker("surestate-queue", QueueQueries.WAITING_MAX),
                server.threads().worker("surestate-estimate", QueueQueries.WAITING_MAX));
        service = new SchedulingService(server.mutations(), queries, completeDraft, server.api());
    }

    public QueueQueries queries() {
        return queries;
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public List<Route<?, ?>> routes() {
        return QueueRoutes.all();
    }

    @Override
    public void start() {
        server.threads()
                .timers("surestate-warm-up", 1)
                .scheduleWithFixedDelay(
                        () -> {
                            if (!server.log().leadership().leading()) {
                                warmUp.poll();
                            }
                        },
                        WarmUp.PAUSE_SECONDS,
                        WarmUp.PAUSE_SECONDS,
                        TimeUnit.SECONDS);
    }
}
