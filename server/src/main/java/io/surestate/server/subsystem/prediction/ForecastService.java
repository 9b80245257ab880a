package io.surestate.server.subsystem.prediction;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.limits.DemandLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ForecastsGrpc;
import io.surestate.api.v1.GetForecastRequest;
import io.surestate.api.v1.GetForecastResponse;
import io.surestate.api.v1.Preallocation;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.server.transport.rest.Route;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** The Forecasts gRPC service. The leader answers, one request at a time. */
final class ForecastService extends ForecastsGrpc.ForecastsImplBase {
    private static final int WAITING_MAX = 16;

    private final ApiContext api;
    private final Executor worker;
    private final DemandForecasts forecasts;
    private final SchedulingLoop scheduling;

    ForecastService(ServerContext server, DemandForecasts forecasts, SchedulingLoop scheduling) {
        this.api = server.api();
        this.worker = server.threads().worker("surestate-demand", WAITING_MAX);
        this.forecasts = forecasts;
        this.scheduling = scheduling;
    }

    static Route<?, ?> route() {
        return new Route<>(
                        "GET /v1/forecast",
                        ForecastsGrpc.getGetForecastMethod(),
                        "Forecast the resources that jobs will hold")
                .bind("tenant", "resource", "hours", "byTenant=by_tenant", "byType=by_type");
    }

    @Override
    public void getForecast(GetForecastRequest request, StreamObserver<GetForecastResponse> caller) {
        Replies.read(caller, () -> {
            Problems.range("hours", request.getHours(), 0, DemandLimits.HORIZON_HOURS_MAX);
            if (!request.getResource().isEmpty()) {
                Problems.require(Names.labelProblem("resource", request.getResource()));
            }
            GetForecastRequest own = request.toBuilder()
                    .setTenant(Authorizer.tenantFilter(request.getTenant()))
                    .setHours(request.getHours() == 0 ? DemandLimits.HORIZON_HOURS_DEFAULT : request.getHours())
                    .build();
            Context call = Context.current();
            return api.leader().leading()
                    ? api.reads().linearizable().thenCompose(Callers.bound(view -> enqueue(own, call)))
                    : api.leader().unary(ForecastsGrpc.getGetForecastMethod(), own);
        });
    }

    private CompletableFuture<GetForecastResponse> enqueue(GetForecastRequest request, Context call) {
        try {
            return CompletableFuture.supplyAsync(() -> answer(request, call), worker);
        } catch (RejectedExecutionException busy) {
            throw Refused.exhausted("forecasts: " + WAITING_MAX + " are waiting (expected: fewer; try again)");
        }
    }

    private GetForecastResponse answer(GetForecastRequest request, Context call) {
        if (call.isCancelled()) {
            throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "forecast: the caller has gone");
        }
        return forecasts
                .report(request)
                .addAllPreallocations(scheduling.preallocated().stream()
                        .map(PreallocatedNodes::toMessage)
                        .filter(kept -> request.getTenant().isEmpty()
                                || kept.getTenant().equals(request.getTenant()))
                        .sorted(Comparator.comparingLong(Preallocation::getStartMillis))
                        .toList())
                .build();
    }
}
