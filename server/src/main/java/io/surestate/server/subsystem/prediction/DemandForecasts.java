package io.surestate.server.subsystem.prediction;

import io.surestate.api.Names;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetForecastRequest;
import io.surestate.api.v1.GetForecastResponse;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.demand.DemandModel;
import io.surestate.scheduler.demand.DemandReport;
import io.surestate.scheduler.demand.Holding;
import io.surestate.server.api.Authorizer;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** Forecasts from finished and running jobs together. Only a leader knows the finished ones. Thread-safe, and too slow for the leader loop. */
public final class DemandForecasts {
    private final ControllerContext context;
    private final HistoryFeed feed;
    private final LearnedModel<DemandModel> model;

    DemandForecasts(ControllerContext context, HistoryFeed feed) {
        this.context = context;
        this.feed = feed;
        this.model = feed.add(
                () -> new DemandModel(() -> meter(context.views().newest().state())));
    }

    /** As {@link DemandModel#clusterQuantile}, from now on; empty until this server leads and has read the history. */
    public OptionalLong clusterQuantile(String resource, double probability, Duration ahead) {
        ClusterState state = context.views().newest().state();
        return feed.isTrained()
                ? OptionalLong.of(model.get().clusterQuantile(resource, probability, ahead, live(state), now(state)))
                : OptionalLong.empty();
    }

    GetForecastResponse.Builder report(GetForecastRequest request) {
        if (!feed.isTrained()) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                    "forecast: the leader is reading the job history (expected: a retry in a few seconds)");
        }
        ClusterState state = context.views().newest().state();
        if (!request.getTenant().isEmpty() && !isKnown(state, request.getTenant())) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_NOT_FOUND,
                    Names.message("tenant", request.getTenant(), "one that was created or has run a job"));
        }
        return DemandReport.of(model.get(), request, live(state), now(state)).setRevision(state.revision());
    }

    /** A tenant needs no setup, so its jobs show that it exists. */
    private boolean isKnown(ClusterState state, String tenant) {
        return tenant.equals(Authorizer.DEFAULT_TENANT)
                || ResourceKinds.TENANT.in(state).containsKey(tenant)
                || model.get().knows(tenant)
                || state.jobs().stream()
                        .anyMatch(entry -> entry.job().getTenant().equals(tenant));
    }

    private static List<Holding> live(ClusterState state) {
        QuotaMeter meter = meter(state);
        return state.jobs().stream()
                .filter(entry -> JobFacts.startedAt(entry.job()) != 0)
                .flatMap(entry -> Holding.of(entry.job(), entry.tasks(), meter).stream())
                .toList();
    }

    private static QuotaMeter meter(ClusterState state) {
        return new QuotaMeter(state.meta().getAcceleratorsList());
    }

    private long now(ClusterState state) {
        return context.clock().millis() + state.meta().getWallOffsetMillis();
    }
}
