package io.surestate.server.subsystem.job;

import io.grpc.stub.StreamObserver;
import io.surestate.api.LabelSelector;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Pages;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.api.Visibility;
import io.surestate.server.api.request.NamedNodes;
import io.surestate.server.subsystem.secret.JobSeals;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Answers ListJobs. Any server does, but only the leader knows why jobs wait. Thread-safe. */
record JobListing(ApiContext api, JobWaits waits, JobSeals seals) {
    void answer(ListJobsRequest request, StreamObserver<ListJobsResponse> caller) {
        boolean needsLeader = request.getIncludeWaitReasons()
                && !api.leader().leading()
                && !request.getRead().getStale()
                && !api.leader().leaderHint().isEmpty();
        if (needsLeader && !hasNewFilters(request)) {
            Replies.read(caller, () -> forward(request));
            return;
        }
        String subject = Integer.toString(request.getFilter().getOwnersList().hashCode());
        Replies.longRead(
                caller,
                () -> api.pages()
                        .startOrContinue(request.getRead(), admit(request).getPage()),
                start -> needsLeader && start.view().state().meta().getFeatureLevel() >= FeatureLevels.JOB_FILTERS
                        ? forward(request)
                        : api.pool().submit(subject, () -> page(admit(request), start)));
    }

    /** A leader that runs the last release would ignore these filters. */
    private static boolean hasNewFilters(ListJobsRequest request) {
        JobFilter filter = request.getFilter();
        return filter.getWaiting()
                || filter.getInterrupted()
                || request.getSubtenants()
                || NamedNodes.hasDomain(filter.getNodesList());
    }

    private CompletableFuture<ListJobsResponse> forward(ListJobsRequest request) {
        return api.leader().unary(JobsGrpc.getListJobsMethod(), admit(request));
    }

    private ListJobsResponse page(ListJobsRequest request, Pages.Start start) {
        return new JobPage(
                        resolved(request, start.view().state()), Visibility.current(), api.pages(), start, seals, waits)
                .read();
    }

    /** Replaces domains by their nodes, and on request a tenant by its subtree. */
    private static ListJobsRequest resolved(ListJobsRequest request, ClusterState state) {
        JobFilter given = request.getFilter();
        JobFilter.Builder filter =
                given.toBuilder().clearNodes().addAllNodes(new NamedNodes(state).resolve(given.getNodesList()));
        if (request.getSubtenants()
                && !given.getTenant().isEmpty()
                && Authorizer.queueFilter("").isEmpty()) {
            filter.clearTenant().addAllTenants(new TenantTree(state.policy().tenants()).subtree(given.getTenant()));
        }
        return request.toBuilder().setFilter(filter).build();
    }

    /** Validates the request, and confines it to the caller's tenant. */
    private static ListJobsRequest admit(ListJobsRequest request) {
        JobFilter filter = request.getFilter();
        Problems.require(LabelSelector.problem("filter.labelSelector", filter.getLabelSelectorList()));
        Map.<String, List<String>>of(
                        "owners", filter.getOwnersList(),
                        "tenants", filter.getTenantsList(),
                        "partitions", filter.getPartitionsList(),
                        "qos", filter.getQosList(),
                        "nodes", filter.getNodesList(),
                        "slurmNames", filter.getSlurmNamesList(),
                        "uids", filter.getUidsList(),
                        "arrayUids", filter.getArrayUidsList())
                .forEach((name, values) ->
                        Problems.range("values of filter." + name, values.size(), 0, ApiLimits.FILTER_VALUES_MAX));
        if (filter.getInterrupted() && filter.getNodesCount() == 0) {
            throw Problems.invalid("filter.interrupted: true (expected: only with nodes)");
        }
        if (request.getSubtenants() && filter.getTenantsCount() > 0) {
            throw Problems.invalid("subtenants: true (expected: with filter.tenant, not with filter.tenants)");
        }
        Problems.range("values of variables", request.getVariablesCount(), 0, ApiLimits.SUMMARY_VARIABLES_MAX);
        Problems.range("filter.endMillis", filter.getEndMillis(), 0, Long.MAX_VALUE);
        Problems.range(
                "filter.startMillis",
                filter.getStartMillis(),
                0,
                filter.getEndMillis() == 0 ? Long.MAX_VALUE : filter.getEndMillis());
        return request.toBuilder()
                .setFilter(filter.toBuilder().setTenant(Authorizer.queueFilter(filter.getTenant())))
                .build();
    }
}
