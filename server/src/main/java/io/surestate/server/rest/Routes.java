package io.surestate.server.rest;

import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.AllocationsPage;
import io.surestate.api.v1.CancelJobResponse;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.CordonNodeResponse;
import io.surestate.api.v1.EventsPage;
import io.surestate.api.v1.FenceNodeResponse;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.HistoryPage;
import io.surestate.api.v1.HoldsPage;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobResource;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.JobsPage;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeResource;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.NodesPage;
import io.surestate.api.v1.RequestsGrpc;
import io.surestate.api.v1.ResizeJobResponse;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.api.v1.TelemetryPage;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.api.v1.UncordonNodeResponse;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WhoAmIResponse;
import java.util.List;
import java.util.stream.Stream;

/** Every route of the HTTP API. The OpenAPI document and the reference page are derived from this list. */
final class Routes {
    private static final int QUEUE_LIMIT_DEFAULT = 20;

    static final List<Route<?, ?>> ALL = Stream.of(jobs(), nodes(), ledger(), scheduling(), cluster())
            .flatMap(List::stream)
            .toList();

    private Routes() {}

    private static List<Route<?, ?>> jobs() {
        return List.of(
                new Route<>("POST /v1/jobs", JobsGrpc.getSubmitJobMethod(), "Submit a job")
                        .bind("allow_future")
                        .takes(Route.Body.JOB)
                        .returns(Job.getDescriptor(), SubmitJobResponse::getJob)
                        .creates(Representations::location),
                new Route<>("GET /v1/jobs", JobsGrpc.getListJobsMethod(), "List jobs")
                        .bind(
                                "filter.tenant",
                                "filter.phases",
                                "filter.name_prefix",
                                "filter.label_selector",
                                "include_finished")
                        .returns(JobsPage.getDescriptor(), Representations::jobs),
                new Route<>("GET /v1/jobs/{job}", JobsGrpc.getGetJobMethod(), "Get a job and its tasks")
                        .bind("job", "tenant")
                        .returns(JobResource.getDescriptor(), Representations::job),
                new Route<>("POST /v1/jobs/{job}:cancel", JobsGrpc.getCancelJobMethod(), "Cancel a job")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), CancelJobResponse::getJob),
                new Route<>("POST /v1/jobs/{job}:resize", JobsGrpc.getResizeJobMethod(), "Resize an elastic group")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), ResizeJobResponse::getJob),
                new Route<>("POST /v1/jobs/{job}:update", JobsGrpc.getUpdateJobMethod(), "Hold or release a job")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), UpdateJobResponse::getJob),
                new Route<>(
                                "POST /v1/jobs/{job}:setPendingReason",
                                JobsGrpc.getSetPendingReasonMethod(),
                                "Say why a job of an external scheduler waits")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), UpdateJobResponse::getJob),
                new Route<>("GET /v1/jobs/{job}/events", JobsGrpc.getListJobEventsMethod(), "List a job's events")
                        .bind("job", "tenant")
                        .returns(EventsPage.getDescriptor(), Representations::events),
                new Route<>(
                                "GET /v1/jobs/{job}/tasks/{group}/{index}/output",
                                JobsGrpc.getReadOutputMethod(),
                                "Read a task's output")
                        .bind("job", "group", "index", "tenant", "attempt", "source", "offset", "follow"));
    }

    private static List<Route<?, ?>> nodes() {
        return List.of(
                new Route<>("GET /v1/nodes", NodesGrpc.getListNodesMethod(), "List nodes")
                        .bind("filter.states", "filter.name_prefix")
                        .returns(NodesPage.getDescriptor(), Representations::nodes),
                new Route<>("GET /v1/nodes/{node}", NodesGrpc.getGetNodeMethod(), "Get a node")
                        .bind("node=name")
                        .returns(NodeResource.getDescriptor(), Representations::node),
                new Route<>(
                                "POST /v1/nodes/{node}:cordon",
                                NodesGrpc.getCordonNodeMethod(),
                                "Make a node unschedulable")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), CordonNodeResponse::getNode),
                new Route<>("POST /v1/nodes/{node}:uncordon", NodesGrpc.getUncordonNodeMethod(), "Undo a cordon")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), UncordonNodeResponse::getNode),
                new Route<>("POST /v1/nodes/{node}:drain", NodesGrpc.getCordonNodeMethod(), "Move jobs off a node")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), CordonNodeResponse::getNode)
                        .variant(
                                "DrainNode",
                                CordonNodeRequest.newBuilder().setDrain(true).build()),
                new Route<>("POST /v1/nodes/{node}:undrain", NodesGrpc.getUncordonNodeMethod(), "Undo a drain")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), UncordonNodeResponse::getNode)
                        .variant(
                                "UndrainNode",
                                UncordonNodeRequest.newBuilder().setDrain(true).build()),
                new Route<>("POST /v1/nodes/{node}:fence", NodesGrpc.getFenceNodeMethod(), "Declare a node powered off")
                        .bind("node=name")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Node.getDescriptor(), FenceNodeResponse::getNode),
                new Route<>("GET /v1/telemetry", NodesGrpc.getListTelemetryMethod(), "List node telemetry")
                        .bind("node=name")
                        .returns(TelemetryPage.getDescriptor(), Representations::telemetry));
    }

    private static List<Route<?, ?>> ledger() {
        return List.of(
                new Route<>("GET /v1/allocations", LedgerGrpc.getListAllocationsMethod(), "List allocations")
                        .bind("filter.tenant", "filter.node", "filter.job_uid", "filter.states")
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
                        .bind("allocation", "node", "job_uid", "without_job")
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
                        .bind("tenant")
                        .returns(HoldsPage.getDescriptor(), Representations::holds),
                new Route<>("POST /v1/holds", LedgerGrpc.getHoldPlanMethod(), "Reserve a plan for a time")
                        .bind("ttl=ttl_millis")
                        .takes(Route.Body.PLAN)
                        .creates(Representations::location),
                new Route<>("POST /v1/holds/{id}:confirm", LedgerGrpc.getConfirmHoldMethod(), "Confirm a hold")
                        .bind("id=hold"),
                new Route<>("DELETE /v1/holds/{id}", LedgerGrpc.getReleaseHoldMethod(), "Release a hold")
                        .bind("id=hold"));
    }

    private static List<Route<?, ?>> scheduling() {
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
                        .bind("tenant", "limit"),
                new Route<>(
                                "GET /v1/jobs/{job}/explanation",
                                SchedulingGrpc.getExplainJobMethod(),
                                "Explain why a job waits")
                        .bind("job", "tenant"),
                new Route<>("GET /v1/tenants", SchedulingGrpc.getListTenantsMethod(), "List tenants"),
                new Route<>(
                        "GET /v1/reservations",
                        SchedulingGrpc.getListReservationsMethod(),
                        "List advance reservations"));
    }

    private static List<Route<?, ?>> cluster() {
        return List.of(
                new Route<>("GET /v1/watch", WatchGrpc.getWatchChangesMethod(), "Watch changes as server-sent events")
                        .bind(
                                "filter.tenant",
                                "filter.node",
                                "filter.job_uid",
                                "filter.label_selector",
                                "initial_list",
                                "from_revision",
                                "resume_token"),
                new Route<>("GET /v1/requests/{id}", RequestsGrpc.getGetOutcomeMethod(), "Get the outcome of a request")
                        .bind("id=request_id", "tenant"),
                new Route<>(
                                "POST /v1/requests:acknowledge",
                                RequestsGrpc.getAcknowledgeOutcomesMethod(),
                                "Acknowledge outcomes")
                        .bind("tenant")
                        .takes(Route.Body.ARGUMENTS),
                new Route<>("GET /v1/status", ClusterGrpc.getGetStatusMethod(), "Get the cluster status"),
                new Route<>("GET /v1/servers", ClusterGrpc.getListServersMethod(), "List servers"),
                new Route<>("GET /v1/whoami", AccessGrpc.getWhoAmIMethod(), "Get your identity")
                        .returns(Identity.getDescriptor(), WhoAmIResponse::getIdentity));
    }
}
