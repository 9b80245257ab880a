package io.surestate.server.subsystem.usage;

import io.grpc.BindableService;
import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.server.api.ReadPool;
import io.surestate.server.controller.Controller;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.server.transport.rest.Route;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Reports what jobs use, and enforces idle policies. */
public final class UsageSubsystem implements Subsystem {

    private final AccountingService service;
    private final IdleController idle;

    /**
     * Creates the subsystem.
     *
     * @param stalls adds its stall to a job
     * @param notifications sends the warnings of idle policies
     */
    public UsageSubsystem(
            ServerContext server,
            TelemetryCache telemetry,
            UnaryOperator<LiveJobUsage> stalls,
            Consumer<WebhookDelivery> notifications) {
        LiveJobUsages live = new LiveJobUsages(telemetry);
        idle = new IdleController(server.controllers(), live, notifications);
        service = new AccountingService(
                server.api(),
                ReadPool.forReports(count -> server.threads().timers("surestate-usage", count)),
                live,
                server.controllers().clock(),
                job -> stalls.apply(
                        job.toBuilder().setWarning(idle.warning(job.getUid())).build()));
    }

    @Override
    public List<BindableService> services() {
        return List.of(service);
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(
                new Route<>(
                        "GET /v1/failing-nodes",
                        AccountingGrpc.getListFailingNodesMethod(),
                        "List the nodes that jobs fail on"),
                new Route<>(
                                "GET /v1/usage",
                                AccountingGrpc.getListUsageSumsMethod(),
                                "List the sums of what jobs held and used in a window")
                        .bind("tenant", "start_millis", "end_millis", "by", "time_zone", "subtenants", "leases"),
                new Route<>(
                                "GET /v1/usage/jobs",
                                AccountingGrpc.getListUsageMethod(),
                                "List what each job held and used in a window")
                        .bind("tenant", "start_millis", "end_millis", "labels"),
                new Route<>(
                                "GET /v1/losses",
                                AccountingGrpc.getGetLossesMethod(),
                                "Get the causes of all device time in a window")
                        .bind("tenant", "start_millis", "end_millis", "limit"),
                new Route<>(
                                "GET /v1/jobs/{job}/usage",
                                AccountingGrpc.getListLiveUsageMethod(),
                                "Get what the running tasks of a job use")
                        .bind("job", "tenant")
                        .returns(
                                LiveJobUsage.getDescriptor(),
                                reply -> reply.getJobsCount() == 0
                                        ? LiveJobUsage.getDefaultInstance()
                                        : reply.getJobs(0)));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(idle);
    }
}
