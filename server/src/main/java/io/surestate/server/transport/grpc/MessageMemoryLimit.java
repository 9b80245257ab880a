package io.surestate.server.transport.grpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.surestate.api.v1.CommandsGrpc;
import java.io.InputStream;
import java.util.function.LongConsumer;

/**
 * Bounds the memory of large messages over all clients: requests from their first bytes until they are answered, replies until the
 * connection has taken them. To be installed as tracer of the server, and as interceptor of each service around {@link
 * MalformedRequests}, where messages are bytes. Thread-safe.
 */
public final class MessageMemoryLimit extends ServerStreamTracer.Factory implements ServerInterceptor {
    /** HTTP/2 window: what a call can send before it is counted. */
    public static final int WINDOW_BYTES = 64 << 10;

    private static final int SMALL_REQUEST_BYTES = 8 << 10;
    private static final int SMALL_REPLY_BYTES = 128 << 10;
    private static final Context.Key<Arrivals> ARRIVALS = Context.key("surestate-arrivals");

    /** Apart from {@link #requests}, or retries that are arriving would starve those that are complete. */
    private final ByteBudget arrivals;

    private final ByteBudget requests;
    private final ByteBudget replies;

    /** @param bytesMax each of requests being received, requests being answered, and replies */
    public MessageMemoryLimit(long bytesMax) {
        arrivals = new ByteBudget("requests being received", SMALL_REQUEST_BYTES, bytesMax);
        requests = new ByteBudget("requests being answered", SMALL_REQUEST_BYTES, bytesMax);
        replies = new ByteBudget("replies that clients have not read", SMALL_REPLY_BYTES, bytesMax);
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new Arrivals();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!call.getMethodDescriptor().getType().clientSendsOneMessage()
                && !CommandsGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
            // Agents' sessions and exec streams have flow control of their own.
            return next.startCall(call, headers);
        }
        LimitedCall<Q, R> limited = new LimitedCall<>(call, ARRIVALS.get().owner, arrivals, requests, replies);
        ARRIVALS.get().listener = limited::receiving;
        return new LimitedListener<>(limited, next.startCall(limited, headers));
    }

    private static final class Arrivals extends ServerStreamTracer {
        private final CallOwner owner = new CallOwner();
        private volatile LongConsumer listener = bytes -> {};

        @Override
        public Context filterContext(Context context) {
            return owner.attachTo(context.withValue(ARRIVALS, this));
        }

        @Override
        public void inboundWireSize(long bytes) {
            listener.accept(bytes);
        }
    }

    private static final class LimitedListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final LimitedCall<Q, ?> call;

        LimitedListener(LimitedCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        @SuppressWarnings("unchecked") // Messages are streams here.
        public void onMessage(Q message) {
            InputStream request = call.received((InputStream) message);
            if (!call.refused()) {
                super.onMessage((Q) request);
            }
            call.handled();
        }

        @Override
        public void onHalfClose() {
            if (!call.refused()) {
                super.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            call.releaseSent();
            super.onReady();
        }

        @Override
        public void onCancel() {
            call.end();
            super.onCancel();
        }

        /** To the service a call that was refused here is cancelled, so that a watch stops. */
        @Override
        public void onComplete() {
            call.end();
            if (call.refused()) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }
}
