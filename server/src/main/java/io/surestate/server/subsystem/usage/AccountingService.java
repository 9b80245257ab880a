package io.surestate.server.subsystem.usage;

import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.LossLimits;
import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetHistoryReachRequest;
import io.surestate.api.v1.GetLossesRequest;
import io.surestate.api.v1.HistoryReach;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.ListFailingNodesRequest;
import io.surestate.api.v1.ListFailingNodesResponse;
import io.surestate.api.v1.ListLiveUsageRequest;
import io.surestate.api.v1.ListLiveUsageResponse;
import io.surestate.api.v1.ListUsageRequest;
import io.surestate.api.v1.ListUsageResponse;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.LossStatement;
import io.surestate.api.v1.PageRequest;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.api.ReadPool;
import io.surestate.server.api.Replies;
import io.surestate.server.api.RequestDeadline;
import io.surestate.server.error.Refused;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.server.subsystem.losses.LossReport;
import io.surestate.server.subsystem.sums.SumsQuery;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.StoredSums;
import io.surestate.statemachine.search.JobSearch;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobTerm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The Accounting gRPC service. Only the leader hears what running tasks use, so others answer only for the time before those began. */
final class AccountingService extends AccountingGrpc.AccountingImplBase {
    private static final Duration LOSS_WINDOW_DEFAULT = Duration.ofDays(7);
    private static final int SUMS_ATTEMPTS = 5;
    private static final int LABELS_MAX = 8;

    private final ApiContext api;
    private final ReadPool reports;
    private final LiveJobUsages live;
    private final ClusterClock clock;
    private final UnaryOperator<LiveJobUsage> warnings;

    /**
     * Describes a request that has been validated.
     *
     * @param endMillis is the end of its window, or 0 for the present
     */
    private record Report<R>(ReadPool pool, long endMillis, Function<StateView, R> read) {}

    /** Creates the service, with a pool for the reports that are not read in pages. */
    AccountingService(
            ApiContext api,
            ReadPool reports,
            LiveJobUsages live,
            ClusterClock clock,
            UnaryOperator<LiveJobUsage> warnings) {
        this.warnings = warnings;
        this.clock = clock;
        this.api = api;
        this.reports = reports;
        this.live = live;
    }

    @Override
    public void listLiveUsage(ListLiveUsageRequest request, StreamObserver<ListLiveUsageResponse> caller) {
        answer(AccountingGrpc.getListLiveUsageMethod(), request, caller, () -> {
            String tenant = Authorizer.queueFilter(request.getTenant());
            JobScope scope = JobScope.toRead(request.getTenant());
            int size = size(request.getPage());
            Problems.length("job", request.getJob(), ApiLimits.REASON_CHARS_MAX);
            Problems.range("idleMillis", request.getIdleMillis(), 0, Long.MAX_VALUE);
            return new Report<>(api.pool(), 0, view -> {
                Stream<String> uids = request.getJob().isEmpty()
                        ? placedAfter(view.state(), request.getPage().getToken())
                        : Stream.of(RemoteJobs.requireLocal(scope.require(view, request.getJob()))
                                .getUid());
                Stream<JobEntry> jobs = uids.flatMap(uid -> view.state().job(uid).stream())
                        .filter(entry -> !request.getJob().isEmpty()
                                || tenant.isEmpty()
                                || entry.job().getTenant().equals(tenant));
                return page(view.state(), jobs, request, size);
            });
        });
    }

    /** Returns the uids of the live jobs that do not wait in the queue, in their order. */
    private static Stream<String> placedAfter(ClusterState state, String uid) {
        return Stream.of(JobPhase.values())
                .filter(phase -> phase != JobPhase.JOB_PHASE_PENDING)
                .flatMap(phase -> state.jobUids(JobTerm.of(phase)).tailSet(uid, false).stream())
                .sorted();
    }

    private ListLiveUsageResponse page(
            ClusterState state, Stream<JobEntry> jobs, ListLiveUsageRequest request, int size) {
        List<LiveJobUsage> page = jobs.flatMap(entry -> live.of(state, entry).stream())
                .filter(job -> job.getUsage().getIdleMillis() >= request.getIdleMillis())
                .limit(size)
                .map(warnings)
                .map(job -> request.getJob().isEmpty()
                        ? job.toBuilder().clearTasks().build()
                        : job)
                .toList();
        ListLiveUsageResponse.Builder reply = ListLiveUsageResponse.newBuilder().addAllJobs(page);
        if (page.size() == size && request.getJob().isEmpty()) {
            reply.getPageBuilder().setNextPageToken(page.get(size - 1).getUid());
        }
        return reply.build();
    }

    @Override
    public void listUsage(ListUsageRequest request, StreamObserver<ListUsageResponse> caller) {
        answer(AccountingGrpc.getListUsageMethod(), request, caller, () -> {
            String tenant = Authorizer.queueFilter(request.getTenant());
            int size = size(request.getPage());
            Problems.range("labels entries", request.getLabelsCount(), 0, LABELS_MAX);
            Problems.range("endMillis", request.getEndMillis(), 0, Long.MAX_VALUE);
            Problems.range(
                    "startMillis",
                    request.getStartMillis(),
                    0,
                    request.getEndMillis() == 0 ? Long.MAX_VALUE : request.getEndMillis());
            return new Report<>(api.pool(), request.getEndMillis(), view -> {
                long now = now(view);
                return new UsageReport(view, live.telemetry(), now, request.getStartMillis(), request.getEndMillis())
                        .showing(request.getLabelsList())
                        .page(tenant, request.getPage().getToken(), size);
            });
        });
    }

    @Override
    public void listUsageSums(ListUsageSumsRequest request, StreamObserver<ListUsageSumsResponse> caller) {
        answer(AccountingGrpc.getListUsageSumsMethod(), request, caller, () -> {
            SumsQuery query = SumsQuery.admit(request);
            return new Report<>(reports, request.getEndMillis(), view -> sums(query, view));
        });
    }

    private ListUsageSumsResponse sums(SumsQuery query, StateView view) {
        return query.answer(view, now(view), live.telemetry()).build();
    }

    /** Reads again from a newer view if sums were replaced meanwhile. */
    private <R> R read(Report<R> report, StateView view, int attempts) {
        try {
            return report.read().apply(view);
        } catch (StoredSums.OutdatedViewException replaced) {
            if (attempts == 1) {
                throw Refused.of(
                        ErrorCode.ERROR_CODE_UNAVAILABLE,
                        "usage: the sums of this period are being made (expected: another request later)");
            }
            return read(report, api.reads().after(view.revision()), attempts - 1);
        }
    }

    @Override
    public void getHistoryReach(GetHistoryReachRequest request, StreamObserver<HistoryReach> caller) {
        Replies.longRead(
                caller,
                api.reads()::linearizable,
                view -> reports.submit("history", () -> ReachReport.of(view, now(view))));
    }

    @Override
    public void listFailingNodes(ListFailingNodesRequest request, StreamObserver<ListFailingNodesResponse> caller) {
        Replies.longRead(
                caller,
                () -> {
                    Authorizer.requireAllTenants("list failing nodes");
                    return api.reads().linearizable();
                },
                view -> reports.submit("nodes", () -> AttemptReport.of(view, now(view))));
    }

    private long now(StateView view) {
        return clock.millis() + view.state().meta().getWallOffsetMillis();
    }

    @Override
    public void getLosses(GetLossesRequest request, StreamObserver<LossStatement> caller) {
        answer(AccountingGrpc.getGetLossesMethod(), request, caller, () -> {
            String tenant = Authorizer.tenantFilter(request.getTenant());
            Problems.range("limit", request.getLimit(), 0, LossLimits.SHARES_MAX);
            Problems.range("endMillis", request.getEndMillis(), 0, Long.MAX_VALUE);
            return new Report<>(reports, request.getEndMillis(), view -> {
                long now = now(view);
                long end = request.getEndMillis() == 0 ? now : Math.min(now, request.getEndMillis());
                long start = request.getStartMillis() == 0
                        ? Math.max(0, end - LOSS_WINDOW_DEFAULT.toMillis())
                        : request.getStartMillis();
                if (start > end) {
                    throw Problems.invalid(Names.message(
                            "startMillis", Long.toString(start), "no later than endMillis and the present"));
                }
                if (start < 0
                        || end - start
                                > Duration.ofDays(LossLimits.WINDOW_DAYS_MAX).toMillis()) {
                    throw Problems.invalid(Names.message(
                            "startMillis",
                            Long.toString(start),
                            "at most " + LossLimits.WINDOW_DAYS_MAX + " days before endMillis"));
                }
                return new LossReport(view, now, start, end, this::stalledMillis)
                        .statement(tenant, request.getLimit() == 0 ? LossReport.SHARES_DEFAULT : request.getLimit());
            });
        });
    }

    private long stalledMillis(String uid) {
        return warnings.apply(LiveJobUsage.newBuilder().setUid(uid).build()).getStalledMillis();
    }

    /** Validates the page, whose token is a uid. */
    private static int size(PageRequest page) {
        Problems.range("page.size", page.getSize(), 0, ApiLimits.PAGE_SIZE_MAX);
        if (!JobSearch.isPosition(page.getToken())) {
            throw Problems.invalid(Names.message("page.token", page.getToken(), "next_page_token of the page before"));
        }
        return page.getSize() == 0 ? ApiLimits.PAGE_SIZE_DEFAULT : page.getSize();
    }

    private <Q, R> void answer(
            MethodDescriptor<Q, R> method, Q request, StreamObserver<R> caller, Supplier<Report<R>> admission) {
        Replies.longRead(
                caller,
                () -> {
                    Report<R> report = admission.get();
                    return api.reads().linearizable().thenApply(view -> Map.entry(report, view));
                },
                confirmed -> {
                    Report<R> report = confirmed.getKey();
                    StateView view = confirmed.getValue();
                    return api.leader().leading() || isBeforeLiveTasks(view.state(), report.endMillis())
                            ? report.pool().submit("usage", () -> read(report, view, SUMS_ATTEMPTS))
                            : api.leader().unary(method, request, RequestDeadline.longReadMillis());
                });
    }

    private static boolean isBeforeLiveTasks(ClusterState state, long millis) {
        return millis != 0
                && state.nodes().stream()
                        .flatMap(node -> node.allocations().stream())
                        .noneMatch(allocation -> allocation.hasTask() && allocation.getCreatedMillis() <= millis);
    }
}
