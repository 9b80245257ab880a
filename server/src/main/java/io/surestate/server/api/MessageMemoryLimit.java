package io.surestate.server.api;

import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Bounds the memory of large messages over all clients: requests until they are answered, replies until the connection has taken them.
 * Small messages always pass, so a client that does not read cannot lock out ordinary calls. Sees messages as streams of bytes, before
 * requests are parsed. Thread-safe.
 */
public final class MessageMemoryLimit implements ServerInterceptor {
    private static final int SMALL_REQUEST_BYTES = 8 << 10;
    private static final int SMALL_REPLY_BYTES = 128 << 10;

    /** Only a read may lose its reply. */
    private static final Pattern READ = Pattern.compile("(Get|List|Watch).*");

    private final Budget requests;
    private final Budget replies;

    /** @param bytesMax of requests, and of replies */
    public MessageMemoryLimit(long bytesMax) {
        requests = new Budget("requests being answered", bytesMax);
        replies = new Budget("replies that clients have not read", bytesMax);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            // Agents' sessions and exec streams have flow control of their own.
            return next.startCall(call, headers);
        }
        LimitedCall<Q, R> limited = new LimitedCall<>(call);
        return new LimitedListener<>(limited, next.startCall(limited, headers));
    }

    private static int size(Object message) {
        try {
            return ((InputStream) message).available();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static final class Budget {
        private final String name;
        private final long bytesMax;
        private long used;

        Budget(String name, long bytesMax) {
            this.name = name;
            this.bytesMax = bytesMax;
        }

        /** The last message may exceed the limit, so that none is too large to ever pass. */
        synchronized boolean acquire(long bytes) {
            boolean free = used < bytesMax;
            used += free ? bytes : 0;
            return free;
        }

        synchronized void release(long bytes) {
            used -= bytes;
        }

        StatusRuntimeException refusal() {
            return Refused.exhausted("server memory: over " + (bytesMax >> 20) + "Mi of " + name
                            + " (expected: try again, with fewer large calls at a time, or raise SURESTATED_HEAP)")
                    .toGrpc();
        }
    }

    private final class LimitedCall<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
        private long requestBytes;
        private long replyBytes;
        private boolean ended;
        private volatile boolean refused;

        LimitedCall(ServerCall<Q, R> call) {
            super(call);
        }

        synchronized void received(int bytes) {
            if (bytes > SMALL_REQUEST_BYTES && admit(requests, bytes)) {
                requestBytes += bytes;
            }
        }

        @Override
        public synchronized void sendMessage(R message) {
            releaseSent();
            int bytes = size(message);
            if (bytes > SMALL_REPLY_BYTES && isRead() && admit(replies, bytes)) {
                replyBytes += bytes;
            }
            if (!refused) {
                super.sendMessage(message);
            }
        }

        private boolean isRead() {
            return READ.matcher(String.valueOf(getMethodDescriptor().getBareMethodName()))
                    .matches();
        }

        private boolean admit(Budget budget, int bytes) {
            if (ended || refused) {
                return false;
            }
            if (!budget.acquire(bytes)) {
                StatusRuntimeException refusal = budget.refusal();
                close(refusal.getStatus(), Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
                refused = true;
            }
            return !refused;
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!refused) {
                super.close(status, trailers);
            }
        }

        synchronized void releaseSent() {
            if (replyBytes > 0 && (ended || isReady())) {
                replies.release(replyBytes);
                replyBytes = 0;
            }
        }

        synchronized void end() {
            ended = true;
            releaseSent();
            requests.release(requestBytes);
            requestBytes = 0;
        }
    }

    private static final class LimitedListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final LimitedCall<Q, ?> call;

        LimitedListener(LimitedCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            call.received(size(message));
            if (!call.refused) {
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!call.refused) {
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
            if (call.refused) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }
}
