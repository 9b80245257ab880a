package io.surestate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** One request to one server. Its callbacks run on the given executor, which is the calling thread. */
final class Attempt<Q, R> extends ClientCall.Listener<R> {
    private final Endpoint endpoint;
    private final ClientCall<Q, R> call;
    private final AtomicBoolean sent = new AtomicBoolean();
    private Optional<Metadata> replyHeaders = Optional.empty();
    private Optional<R> reply = Optional.empty();
    private Optional<StatusRuntimeException> failure = Optional.empty();
    private boolean closed;

    Attempt(Endpoint endpoint, Channel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        this.endpoint = endpoint;
        this.call = channel.newCall(
                method,
                options.withStreamTracerFactory(new SentTracer(sent))
                        .withOption(CommandCall.ON_STREAMED, () -> sent.set(true)));
    }

    void start(Q request, Metadata headers) {
        Metadata own = new Metadata();
        own.merge(headers);
        call.start(this, own);
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
    }

    void cancel() {
        call.cancel("the caller needs no answer any more", null);
    }

    @Override
    public void onHeaders(Metadata headers) {
        replyHeaders = Optional.of(headers);
    }

    @Override
    public void onMessage(R message) {
        reply = Optional.of(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        closed = true;
        if (!status.isOk() || reply.isEmpty()) {
            failure = Optional.of((status.isOk() ? Status.INTERNAL.withDescription("no response") : status)
                    .asRuntimeException(trailers));
        }
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /** Whether the request has left this process. */
    boolean wasSent() {
        return sent.get();
    }

    boolean isClosed() {
        return closed;
    }

    /** Empty until the server has begun to answer. */
    Optional<Metadata> replyHeaders() {
        return replyHeaders;
    }

    /** Of one that is closed; empty = it has its {@link #reply}. */
    Optional<StatusRuntimeException> failure() {
        return failure;
    }

    R reply() {
        return reply.orElseThrow();
    }

    /** Notices that the request left this process. */
    private static final class SentTracer extends ClientStreamTracer.Factory {
        private final AtomicBoolean sent;

        SentTracer(AtomicBoolean sent) {
            this.sent = sent;
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundMessageSent(int sequence, long wireBytes, long bytes) {
                    sent.set(true);
                }
            };
        }
    }
}
