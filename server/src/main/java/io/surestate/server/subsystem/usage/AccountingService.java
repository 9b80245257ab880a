package io.surestate.server.subsystem.usage;

import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.LossLimits;
import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetLossesRequest;
import io.surestate.api.v1.ListLiveUsageRequest;
import io.surestate.api.v1.ListLiveUsageResponse;
import io.surestate.api.v1.ListUsageRequest;
import io.surestate.api.v1.ListUsageResponse;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.LossStatement;
import io.surestate.api.v1.PageRequest;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.error.Refused;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Ids;
import io.surestate.statemachine.state.JobEntry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The Accounting gRPC service. The leader answers, since only it hears what running tasks use. */
final class AccountingService extends AccountingGrpc.AccountingImplBase {
    private static final Duration LOSS_WINDOW_DEFAULT = Duration.ofDays(7);
    private static final int LOSS_SHARES_DEFAULT = 10;

    private final ApiContext api;
    private final Executor reader;
    private final LiveJobUsages live;
    private final ClusterClock clock;
    private final UnaryOperator<LiveJobUsage> warnings;

    /** @param reader runs what takes long or waits for the disk */
    AccountingService(
            ApiContext api,
            Executor reader,
            LiveJobUsages live,
            ClusterClock clock,
            UnaryOperator<LiveJobUsage> warnings) {
        this.warnings = warnings;
        this.clock = clock;
        this.api = api;
        this.reader = reader;
        this.live = live;
    }

    @Override
    public void listLiveUsage(ListLiveUsageRequest request, StreamObserver<ListLiveUsageResponse> caller) {
        Replies.read(caller, () -> {
            String tenant = Authorizer.queueFilter(request.getTenant());
            JobScope scope = JobScope.toRead(request.getTenant());
            int size = size(request.getPage());
            Problems.length("job", request.getJob(), ApiLimits.REASON_CHARS_MAX);
            Problems.range("idleMillis", request.getIdleMillis(), 0, Long.MAX_VALUE);
            return onLeader(AccountingGrpc.getListLiveUsageMethod(), request, view -> {
                Stream<JobEntry> jobs = request.getJob().isEmpty()
                        ? view.state().jobsAfter(request.getPage().getToken()).stream()
                                .filter(entry -> tenant.isEmpty()
                                        || entry.job().getTenant().equals(tenant))
                        : view
                                .state()
                                .job(RemoteJobs.requireLocal(scope.require(view, request.getJob()))
                                        .getUid())
                                .stream();
                return page(view.state(), jobs, request, size);
            });
        });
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
        Replies.read(caller, () -> {
            String tenant = Authorizer.queueFilter(request.getTenant());
            int size = size(request.getPage());
            Problems.range("endMillis", request.getEndMillis(), 0, Long.MAX_VALUE);
            Problems.range(
                    "startMillis",
                    request.getStartMillis(),
                    0,
                    request.getEndMillis() == 0 ? Long.MAX_VALUE : request.getEndMillis());
            return onLeader(AccountingGrpc.getListUsageMethod(), request, view -> {
                long now = clock.millis() + view.state().meta().getWallOffsetMillis();
                return new UsageReport(view, live.telemetry(), now, request.getStartMillis(), request.getEndMillis())
                        .page(tenant, request.getPage().getToken(), size);
            });
        });
    }

    @Override
    public void getLosses(GetLossesRequest request, StreamObserver<LossStatement> caller) {
        Replies.read(caller, () -> {
            String tenant = Authorizer.tenantFilter(request.getTenant());
            Problems.range("limit", request.getLimit(), 0, LossLimits.SHARES_MAX);
            Problems.range("endMillis", request.getEndMillis(), 0, Long.MAX_VALUE);
            return onLeader(AccountingGrpc.getGetLossesMethod(), request, view -> {
                long now = clock.millis() + view.state().meta().getWallOffsetMillis();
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
                        .statement(tenant, request.getLimit() == 0 ? LOSS_SHARES_DEFAULT : request.getLimit());
            });
        });
    }

    private long stalledMillis(String uid) {
        return warnings.apply(LiveJobUsage.newBuilder().setUid(uid).build()).getStalledMillis();
    }

    /** Validates the page, whose token is a uid. */
    private static int size(PageRequest page) {
        Problems.range("page.size", page.getSize(), 0, ApiLimits.PAGE_SIZE_MAX);
        if (!page.getToken().isEmpty() && !Ids.madeUpTo(page.getToken(), Long.MAX_VALUE)) {
            throw Problems.invalid(Names.message("page.token", page.getToken(), "next_page_token of the page before"));
        }
        return page.getSize() == 0 ? ApiLimits.PAGE_SIZE_DEFAULT : page.getSize();
    }

    private <Q, R> CompletableFuture<R> onLeader(
            MethodDescriptor<Q, R> method, Q request, Function<StateView, R> answer) {
        if (!api.leader().leading()) {
            return api.leader().unary(method, request);
        }
        return api.reads().linearizable().thenCompose(view -> {
            try {
                return CompletableFuture.supplyAsync(() -> answer.apply(view), reader);
            } catch (RejectedExecutionException busy) {
                throw Refused.of(
                        ErrorCode.ERROR_CODE_UNAVAILABLE, "usage: too many requests at once (expected: a retry later)");
            }
        });
    }
}
