package io.surestate.bench.faults.load;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.PageInfo;
import io.surestate.api.v1.PageRequest;
import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.AllocationChange;
import io.surestate.bench.faults.history.Event.StoredJob;
import io.surestate.client.ClusterClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads what the servers store. */
final class StoredState {
    private static final int PAGE_SIZE = 2_000;

    private final ClusterClient client;

    StoredState(ClusterClient client) {
        this.client = client;
    }

    List<Node> nodes() {
        return pages(
                page -> client.call(
                        NodesGrpc.getListNodesMethod(),
                        ListNodesRequest.newBuilder().setPage(page).build(),
                        Requests.TIMEOUT),
                ListNodesResponse::getNodesList,
                ListNodesResponse::getPage);
    }

    List<Job> jobs(boolean finishedToo) {
        ListJobsRequest all =
                ListJobsRequest.newBuilder().setIncludeFinished(finishedToo).build();
        return pages(
                page -> client.call(
                        JobsGrpc.getListJobsMethod(),
                        all.toBuilder().setPage(page).build(),
                        Requests.TIMEOUT),
                ListJobsResponse::getJobsList,
                ListJobsResponse::getPage);
    }

    /** Records every job, and every change of an allocation. */
    void record(Consumer<Event> history) {
        for (Job job : jobs(true)) {
            String phase = job.getStatus().getPhase().name().replace("JOB_PHASE_", "");
            history.accept(new StoredJob(
                    job.getUid(), job.getName(), phase, job.getStatus().getAttempt()));
        }
        for (Node node : nodes()) {
            ListHistoryRequest all =
                    ListHistoryRequest.newBuilder().setNode(node.getName()).build();
            pages(
                            page -> client.call(
                                    LedgerGrpc.getListHistoryMethod(),
                                    all.toBuilder().setPage(page).build(),
                                    Requests.TIMEOUT),
                            ListHistoryResponse::getChangesList,
                            ListHistoryResponse::getPage)
                    .forEach(allocation -> history.accept(change(allocation.getRevision(), allocation)));
        }
    }

    static AllocationChange change(long revision, Allocation allocation) {
        return new AllocationChange(
                revision,
                allocation.getId(),
                allocation.getName(),
                allocation.getState().name().replace("ALLOCATION_STATE_", ""),
                allocation.getClaim().getDevicesList().stream()
                        .map(share -> allocation.getNode() + "/" + share.getOrdinal())
                        .toList());
    }

    private static <R, T> List<T> pages(
            Function<PageRequest, R> call, Function<R, List<T>> items, Function<R, PageInfo> info) {
        List<T> all = new ArrayList<>();
        String token = "";
        do {
            R page = call.apply(
                    PageRequest.newBuilder().setSize(PAGE_SIZE).setToken(token).build());
            all.addAll(items.apply(page));
            token = info.apply(page).getNextPageToken();
        } while (!token.isEmpty());
        return all;
    }
}
