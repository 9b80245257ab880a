package io.surestate.server.subsystem.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.surestate.api.Names;
import io.surestate.api.limits.WatchLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.api.v1.WatchResponse;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.api.RequestDeadline;
import io.surestate.server.api.VisibleResources;
import io.surestate.server.error.Refused;
import io.surestate.server.share.SharedCounter;
import io.surestate.server.share.SharedLimit;
import io.surestate.statemachine.resource.ResourceKind;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * The Watch gRPC service; any server streams the changes it has applied. Thread-safe. The apply thread only signals;
 * watchers run on the executor.
 */
final class WatchService extends WatchGrpc.WatchImplBase {
    /** One task gives so many watchers their turns, since a switch of threads costs more than a usual turn. */
    private static final int WATCHERS_PER_TASK = 128;

    private final WatchOpening opening;
    private final ReplicaLag lag;
    private final Executor executor;
    private final LongSupplier monotonicNanos;
    private final SharedCounter open = new SharedCounter(SharedLimit.above(WatchLimits.WATCHERS_MAX));
    private final Set<WatchStream> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean waking = new AtomicBoolean();

    /** The executor runs the watchers' turns, never the apply thread. */
    WatchService(WatchFeed feed, WatchOpening opening, ReplicaLag lag, Executor executor, LongSupplier monotonicNanos) {
        this.opening = opening;
        this.lag = lag;
        this.executor = executor;
        this.monotonicNanos = monotonicNanos;
        feed.subscribe(this::wakeAll, () -> !running.isEmpty());
    }

    /** Sends progress marks, or ends the watches of a server that is blind. It must be called once a second. */
    void poll() {
        if (running.isEmpty()) {
            return;
        }
        if (lag.poll()) {
            Refused why = Refused.of(
                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                    "watch: this server has stopped following the cluster (expected: to resume on another server)");
            running.forEach(stream -> stream.endIfBounded(why));
        } else {
            lag.confirm().whenComplete((confirmed, failure) -> wakeAll());
        }
    }

    private void wakeAll() {
        if (!running.isEmpty() && waking.compareAndSet(false, true)) {
            execute(() -> {
                waking.set(false);
                giveTurns(List.copyOf(running));
            });
        }
    }

    private void giveTurns(List<WatchStream> streams) {
        int own = Math.min(streams.size(), WATCHERS_PER_TASK);
        if (own < streams.size()) {
            execute(() -> giveTurns(streams.subList(own, streams.size())));
        }
        streams.subList(0, own).forEach(WatchStream::takeTurn);
    }

    private void execute(Runnable turns) {
        try {
            executor.execute(turns);
        } catch (RejectedExecutionException full) {
            // The next poll finds the watchers where they are.
            waking.set(false);
        }
    }

    @Override
    public void watchChanges(WatchRequest request, StreamObserver<WatchResponse> caller) {
        String principal = Callers.charged();
        if (!open.tryAcquire(principal, 1)) {
            caller.onError(Refused.exhausted(
                            "watchers: " + open.used() + " (expected: fewer than " + WatchLimits.WATCHERS_MAX + ")")
                    .toGrpc());
            return;
        }
        WatchStream stream = new WatchStream(
                (ServerCallStreamObserver<WatchResponse>) caller,
                lag,
                request.getStale(),
                executor,
                monotonicNanos,
                ended -> forget(ended, principal));
        try {
            VisibleResources resources = VisibleResources.of(
                    "filter.resourceKinds", request.getFilter().getResourceKindsList());
            for (ResourceKind<?> kind : resources.kinds()) {
                if (!kind.hasRevisions()) {
                    throw Problems.invalid(Names.message(
                            "filter.resourceKinds",
                            kind.name(),
                            "a kind whose objects have revisions, such as tenant"));
                }
            }
            opening.watcher(request, Authorizer.queueFilter(request.getFilter().getTenant()), resources)
                    .thenCompose(watcher -> request.getStale()
                            ? CompletableFuture.completedFuture(watcher)
                            : lag.confirm().thenApply(confirmed -> watcher))
                    .orTimeout(RequestDeadline.WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((watcher, failure) -> {
                        if (failure == null) {
                            running.add(stream);
                            stream.start(watcher);
                            if (stream.isOver()) {
                                running.remove(stream);
                            }
                        } else {
                            stream.refuse(grpc(failure));
                        }
                    });
        } catch (RuntimeException refused) {
            stream.refuse(grpc(refused));
        }
    }

    private static Throwable grpc(Throwable failure) {
        return Replies.toGrpc(
                failure,
                Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "watch: not confirmed in time (expected: a quorum)"));
    }

    private void forget(WatchStream stream, String principal) {
        running.remove(stream);
        open.release(principal, 1);
    }
}
