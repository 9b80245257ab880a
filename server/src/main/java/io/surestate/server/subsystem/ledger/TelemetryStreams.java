package io.surestate.server.subsystem.ledger;

import io.grpc.stub.ServerCallStreamObserver;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.WatchTelemetryResponse;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends the nodes' readings to the schedulers that watch them, from the leader's memory. It does no work while nobody watches. A slow
 * reader skips readings, so nothing is buffered for it. Thread-safe.
 */
final class TelemetryStreams implements Controller {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ControllerContext at;
    private final TelemetryCache telemetry;
    private final Executor sender;
    private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean sending = new AtomicBoolean();
    private boolean leading;
    private long dueNanos;

    /** Its lock guards the call, which gRPC does not. */
    private static final class Watcher {
        private final String principal;
        private final ServerCallStreamObserver<WatchTelemetryResponse> call;
        private OptionalLong sentNanos = OptionalLong.empty();
        private boolean ended;

        Watcher(String principal, ServerCallStreamObserver<WatchTelemetryResponse> call) {
            this.principal = principal;
            this.call = call;
        }
    }

    TelemetryStreams(ControllerContext at, TelemetryCache telemetry, Executor sender) {
        this.at = at;
        this.telemetry = telemetry;
        this.sender = sender;
    }

    /** Starts a stream, or throws {@code Refused}. */
    synchronized void open(String principal, ServerCallStreamObserver<WatchTelemetryResponse> call) {
        if (!leading) {
            throw notLeading();
        }
        long open = watchers.stream()
                .filter(watcher -> watcher.principal.equals(principal))
                .count();
        if (open >= LedgerLimits.TELEMETRY_STREAMS_PER_PRINCIPAL_MAX) {
            throw Refused.exhausted("telemetry streams of " + principal + ": " + open + " are open (expected: fewer)");
        }
        Watcher watcher = new Watcher(principal, call);
        watchers.add(watcher);
        call.setOnCancelHandler(() -> watchers.remove(watcher));
        dueNanos = at.monotonicNanos().getAsLong();
    }

    @Override
    public synchronized void begin(long term) {
        leading = true;
    }

    @Override
    public synchronized void poll() {
        long now = at.monotonicNanos().getAsLong();
        if (!watchers.isEmpty() && now - dueNanos >= 0 && sending.compareAndSet(false, true)) {
            dueNanos = now + INTERVAL_NANOS;
            sender.execute(() -> {
                try {
                    watchers.forEach(this::send);
                } finally {
                    sending.set(false);
                }
            });
        }
    }

    @Override
    public synchronized void end() {
        leading = false;
        for (Watcher watcher : List.copyOf(watchers)) {
            watchers.remove(watcher);
            synchronized (watcher) {
                watcher.ended = true;
                watcher.call.onError(notLeading().toGrpc());
            }
        }
    }

    /** A response without readings tells the reader that the leader is alive. */
    private void send(Watcher watcher) {
        if (!watcher.call.isReady()) {
            return;
        }
        long now = at.monotonicNanos().getAsLong();
        WatchTelemetryResponse.Builder response = WatchTelemetryResponse.newBuilder();
        for (NodeEntry node : at.views().newest().state().nodes()) {
            telemetry.readingSince(node, watcher.sentNanos).ifPresent(response::addReadings);
        }
        watcher.sentNanos = OptionalLong.of(now);
        synchronized (watcher) {
            if (!watcher.ended) {
                watcher.call.onNext(response.build());
            }
        }
    }

    private static Refused notLeading() {
        return Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "leader: changing (expected: a new one soon; try again)");
    }
}
