package io.surestate.server.subsystem.queue;

import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.server.transport.rest.Route;
import java.util.List;

/** The HTTP routes of the queue, tenants and reservations. */
final class QueueRoutes {
    private static final int QUEUE_LIMIT_DEFAULT = 20;

    private QueueRoutes() {}

    static List<Route<?, ?>> all() {
        return List.of(
                new Route<>(
                                "GET /v1/queue",
                                SchedulingGrpc.getGetQueueMethod(),
                                "Get the usage of tenants and the next jobs")
                        .variant(
                                "GetQueue",
                                GetQueueRequest.newBuilder()
                                        .setLimit(QUEUE_LIMIT_DEFAULT)
                                        .build())
                        .bind("tenant", "limit", "omit_reasons", "allow_partial"),
                new Route<>(
                                "GET /v1/jobs/{job}/explanation",
                                SchedulingGrpc.getExplainJobMethod(),
                                "Explain why a job waits")
                        .bind("job", "tenant", "allow_partial"),
                new Route<>(
                        "GET /v1/topology",
                        SchedulingGrpc.getGetTopologyMethod(),
                        "Get what is used and free in each topology domain"),
                new Route<>("GET /v1/tenants", SchedulingGrpc.getListTenantsMethod(), "List tenants"),
                new Route<>(
                        "GET /v1/reservations",
                        SchedulingGrpc.getListReservationsMethod(),
                        "List advance reservations"));
    }
}
