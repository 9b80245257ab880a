package io.surestate.server.subsystem.watch;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.WatchRequest;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Reads;
import io.surestate.server.api.RestoreGuard;
import io.surestate.server.api.VisibleResources;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Validates a watch request and finds its start. It waits for a committed revision that is not applied here yet, and
 * refuses a future one. Thread-safe.
 */
public final class WatchOpening {
    private final WatchFeed feed;
    private final Reads reads;
    private final Views views;

    public WatchOpening(WatchFeed feed, Reads reads, Views views) {
        this.feed = feed;
        this.reads = reads;
        this.views = views;
    }

    /** Fails with {@link Refused}, now or later. */
    public CompletableFuture<Watcher> watcher(WatchRequest request) {
        return watcher(request, request.getFilter().getTenant(), VisibleResources.NONE);
    }

    /** Limits jobs, allocations and holds to a tenant; empty = all. */
    CompletableFuture<Watcher> watcher(WatchRequest request, String tenant, VisibleResources resources) {
        checkStart(request);
        String job = request.getFilter().getJobUid();
        if (JobNumbers.isNumber(job)) {
            return present(request).thenCompose(view -> {
                WatchRequest.Builder byUid = request.toBuilder();
                byUid.getFilterBuilder().setJobUid(JobScope.uid(view, job));
                return watcher(byUid.build(), tenant, resources);
            });
        }
        WatchScope scope = WatchScope.of(request.getFilter(), new JobsByUid(views::newest))
                .within(tenant, resources, () -> views.newest().state());
        if (request.getInitialList()) {
            return present(request).thenApply(view -> Watcher.listing(feed, scope, initialised(view)));
        }
        Optional<ResumeToken> token = request.getResumeToken().isEmpty()
                ? Optional.empty()
                : Optional.of(ResumeToken.decode(request.getResumeToken()));
        long from = token.map(ResumeToken::revision).orElse(request.getFromRevision());
        return (from == 0 ? present(request) : reached(from)).thenApply(view -> {
            String historyId = initialised(view).state().meta().getHistoryId();
            token.ifPresent(given -> checkHistory(given, historyId));
            RestoreGuard.checkRevision(view, "fromRevision", from);
            return Watcher.after(feed, scope, historyId, cursor(view, from, token.isPresent()));
        });
    }

    private static void checkStart(WatchRequest request) {
        if (request.getFromRevision() < 0) {
            throw Problems.invalid("fromRevision: " + request.getFromRevision() + " (expected: 0 or a revision)");
        }
        boolean token = !request.getResumeToken().isEmpty();
        if (token && request.getFromRevision() != 0) {
            throw Problems.invalid("fromRevision: " + request.getFromRevision() + " (expected: 0 with resumeToken)");
        }
        if (request.getInitialList() && (token || request.getFromRevision() != 0)) {
            throw Problems.invalid("initialList: true (expected: without fromRevision and resumeToken)");
        }
    }

    private CompletableFuture<StateView> present(WatchRequest request) {
        return request.getStale() ? CompletableFuture.completedFuture(views.newest()) : reads.linearizable();
    }

    /** A view of that revision or a later one, or the newest that the cluster has committed. */
    private CompletableFuture<StateView> reached(long revision) {
        StateView newest = views.newest();
        return newest.revision() >= revision && newest.state().initialised()
                ? CompletableFuture.completedFuture(newest)
                : reads.linearizable();
    }

    /** Before its first command the cluster has no identity that a resume token could carry. */
    private static StateView initialised(StateView view) {
        if (!view.state().initialised()) {
            throw Refused.notInitialised();
        }
        return view;
    }

    private WatchFeed.Mark cursor(StateView view, long from, boolean resumed) {
        if (from == 0 || from == view.revision()) {
            return new WatchFeed.Mark(view.revision(), view.state().meta().getTimeMillis());
        }
        if (from > view.revision()) {
            throw Problems.invalid((resumed ? "resumeToken: of revision " : "fromRevision: ") + from
                    + " (expected: at most " + view.revision() + ", the newest that is committed)");
        }
        return feed.markOf(from);
    }

    private static void checkHistory(ResumeToken token, String historyId) {
        if (!token.historyId().equals(historyId)) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_HISTORY_CHANGED,
                    "resumeToken: of history " + token.historyId() + " (expected: " + historyId
                            + "; the cluster was restored, list again)");
        }
    }
}
