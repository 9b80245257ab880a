package io.surestate.server.subsystem.prediction;

import io.grpc.BindableService;
import io.surestate.server.controller.Controller;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.server.transport.rest.Route;
import java.util.List;
import java.util.concurrent.Executor;

/** Demand forecasts, and the history behind pre-allocation. */
public final class ForecastSubsystem implements Subsystem {
    private final DemandForecasts demand;
    private final ForecastService service;
    private final RecurringJobHistory recurring;

    /** @param historyReader runs what may wait for the disk */
    public ForecastSubsystem(
            ServerContext server, HistoryFeed feed, SchedulingLoop scheduling, Executor historyReader) {
        demand = new DemandForecasts(server.controllers(), feed);
        service = new ForecastService(server, demand, scheduling);
        recurring = new RecurringJobHistory(server.controllers(), scheduling, historyReader);
    }

    /** For subsystems that act ahead of demand. */
    public DemandForecasts demand() {
        return demand;
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(ForecastService.route());
    }

    @Override
    public List<Controller> controllers() {
        return List.of(recurring);
    }
}
