package io.surestate.server.api;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ReadOptions;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.log.ReadIndexRounds;
import io.surestate.statemachine.StateView;
import java.util.concurrent.CompletableFuture;

/** Finds a view as fresh as a read asks for: linearizable unless it says otherwise. Thread-safe. */
public final class Reads {
    private final Views views;
    private final ReadIndexRounds readIndex;

    public Reads(Views views, ReadIndexRounds readIndex) {
        this.views = views;
        this.readIndex = readIndex;
    }

    /**
     * What this server has applied by now. It may be far behind the cluster, also on a leader, so no request may be refused
     * for good because of it. {@code ArchitectureTest} lists the classes that may call this.
     */
    public StateView newest() {
        return views.newest();
    }

    /** The newest view, for the response to a request that has already committed or read this revision here. */
    public StateView after(long revision) {
        StateView view = views.newest();
        if (view.revision() < revision) {
            throw new IllegalStateException("revision " + revision + " is not applied yet");
        }
        return view;
    }

    public CompletableFuture<StateView> view(ReadOptions options) {
        return switch (options.getFreshnessCase()) {
            case STALE -> CompletableFuture.completedFuture(views.newest());
            case MIN_REVISION ->
                views.atLeast(options.getMinRevision()).thenApply(view -> {
                    RestoreGuard.checkRevision(view, "read.minRevision", options.getMinRevision());
                    return view;
                });
            case FRESHNESS_NOT_SET -> linearizable();
        };
    }

    /** A view that has everything that the cluster committed before this call. */
    public CompletableFuture<StateView> linearizable() {
        return readIndex
                .next()
                .handle((index, failure) -> {
                    if (failure != null) {
                        throw Refused.of(
                                ErrorCode.ERROR_CODE_UNAVAILABLE,
                                "read: not confirmed (expected: a quorum that answers)");
                    }
                    return index;
                })
                .thenCompose(views::atLeast);
    }
}
