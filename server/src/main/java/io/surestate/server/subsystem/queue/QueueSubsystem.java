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
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/** The queue with its estimates and explanations, tenants and advance reservations. */
public final class QueueSubsystem implements Subsystem {
    private final QueueQueries queries;
    private final SchedulingService service;

    public QueueSubsystem(
            ServerContext server,
            SchedulingLoop scheduling,
            RemoteJobs remote,
            BiFunction<ClusterState, Job, Job> classify) {
        Executor executor = server.threads().worker("surestate-estimate", QueueQueries.WAITING_MAX);
        queries = new QueueQueries(scheduling, remote, executor);
        service = new SchedulingService(server.mutations(), queries, classify, server.api());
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
}
