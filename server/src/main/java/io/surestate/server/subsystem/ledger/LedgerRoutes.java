package io.surestate.server.subsystem.ledger;

import io.surestate.api.v1.AllocationsPage;
import io.surestate.api.v1.HistoryPage;
import io.surestate.api.v1.HoldsPage;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.server.transport.rest.Representations;
import io.surestate.server.transport.rest.Route;
import java.util.List;

/** The HTTP routes of the ledger. */
final class LedgerRoutes {
    private LedgerRoutes() {}

    static List<Route<?, ?>> all() {
        return List.of(
                new Route<>("GET /v1/allocations", LedgerGrpc.getListAllocationsMethod(), "List allocations")
                        .bind(
                                "filter.tenant",
                                "filter.node",
                                "filter.job_uid",
                                "filter.states",
                                "filter.owner",
                                "filter.label_selector")
                        .returns(AllocationsPage.getDescriptor(), Representations::allocations),
                new Route<>(
                                "POST /v1/allocations:release",
                                LedgerGrpc.getReleaseAllocationsMethod(),
                                "Release named allocations")
                        .takes(Route.Body.ARGUMENTS),
                new Route<>(
                                "GET /v1/history",
                                LedgerGrpc.getListHistoryMethod(),
                                "List the history of an allocation, node or job")
                        .bind("allocation", "node", "job_uid", "without_job", "brief")
                        .returns(HistoryPage.getDescriptor(), Representations::history),
                new Route<>(
                                "GET /v1/nodes/{node}/devices/{ordinal}/history",
                                LedgerGrpc.getListHistoryMethod(),
                                "List the history of a device")
                        .bind("device.node", "device.ordinal")
                        .returns(HistoryPage.getDescriptor(), Representations::history)
                        .variant("ListDeviceHistory", ListHistoryRequest.getDefaultInstance()),
                new Route<>("POST /v1/plans", LedgerGrpc.getCommitPlanMethod(), "Commit a plan").takes(Route.Body.PLAN),
                new Route<>("GET /v1/holds", LedgerGrpc.getListHoldsMethod(), "List holds")
                        .bind("tenant", "owner", "label_selector")
                        .returns(HoldsPage.getDescriptor(), Representations::holds),
                new Route<>("POST /v1/holds", LedgerGrpc.getHoldPlanMethod(), "Reserve a plan for a time")
                        .bind("ttl=ttl_millis")
                        .takes(Route.Body.PLAN)
                        .creates(Representations::location),
                new Route<>("POST /v1/holds/{id}:confirm", LedgerGrpc.getConfirmHoldMethod(), "Confirm a hold")
                        .bind("id=hold"),
                new Route<>("POST /v1/holds/{id}:renew", LedgerGrpc.getRenewHoldMethod(), "Renew a hold")
                        .bind("id=hold", "ttl=ttl_millis", "fencing_token"),
                new Route<>("DELETE /v1/holds/{id}", LedgerGrpc.getReleaseHoldMethod(), "Release a hold")
                        .bind("id=hold"));
    }
}
