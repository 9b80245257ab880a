package io.surestate.server.access.auth;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.surestate.server.access.audit.CallAudit;
import io.surestate.server.error.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A call that reaches its service only once it is admitted, and that another thread can abort. Thread-safe. */
final class GuardedCall<Q, R> extends ServerCall.Listener<Q> {
    private final Outbound outbound;
    private final CallAudit audit;

    /** Events from before admission. None is a message: only the service requests those. */
    private final List<Consumer<ServerCall.Listener<Q>>> early = new ArrayList<>();

    private ServerCall.@Nullable Listener<Q> service;
    private Runnable release = () -> {};
    private boolean ended;

    GuardedCall(ServerCall<Q, R> call, CallAudit audit) {
        this.outbound = new Outbound(call);
        this.audit = audit;
    }

    /** @param onEnd runs once, however the call ends */
    synchronized void start(Function<ServerCall<Q, R>, ServerCall.Listener<Q>> handler, Runnable onEnd) {
        if (ended) {
            onEnd.run();
            return;
        }
        release = onEnd;
        service = handler.apply(outbound);
        early.forEach(this::deliver);
    }

    /** The caller gets the error, and the service a cancellation. */
    void abort(Refused reason) {
        reason.close(outbound);
        onCancel();
    }

    @Override
    public synchronized void onMessage(Q message) {
        if (!outbound.closed) {
            audit.received(message);
            deliver(listener -> listener.onMessage(message));
            if (!outbound.getMethodDescriptor().getType().clientSendsOneMessage()) {
                audit.streamOpened();
            }
        }
    }

    @Override
    public synchronized void onHalfClose() {
        if (!outbound.closed) {
            deliver(ServerCall.Listener::onHalfClose);
            if (service != null
                    && outbound.getMethodDescriptor().getType() == MethodDescriptor.MethodType.SERVER_STREAMING) {
                audit.streamOpened();
            }
        }
    }

    @Override
    public void onReady() {
        deliver(ServerCall.Listener::onReady);
    }

    @Override
    public void onCancel() {
        end(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        end(ServerCall.Listener::onComplete);
    }

    private synchronized void deliver(Consumer<ServerCall.Listener<Q>> event) {
        if (ended) {
            return;
        }
        if (service == null) {
            early.add(event);
        } else {
            event.accept(service);
        }
    }

    private synchronized void end(Consumer<ServerCall.Listener<Q>> event) {
        if (ended) {
            return;
        }
        ended = true;
        release.run();
        if (service != null) {
            audit.abandoned();
            event.accept(service);
        }
    }

    /** Has a lock of its own, since services send while they hold theirs. Drops what is sent after an abort. */
    private final class Outbound extends SimpleForwardingServerCall<Q, R> {
        private volatile boolean closed;

        Outbound(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(R message) {
            if (!closed) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                audit.closed(status, trailers);
                super.close(status, trailers);
            }
        }
    }
}
