package io.surestate.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.surestate.api.StreamedMethod;
import io.surestate.api.limits.CommandStreamLimits;
import io.surestate.api.v1.AcknowledgeOutcomesRequest;
import io.surestate.api.v1.StreamedCommand;
import io.surestate.api.v1.StreamedResult;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Sends one command on a {@link CommandChannel}. Once its request is complete, it goes on the stream or becomes a unary call. */
final class CommandCall<Q extends Message, R extends Message> extends ClientCall<Q, R> {
    /** Runs when a command goes on a stream, from where it may reach the server. */
    static final CallOptions.Key<Runnable> ON_STREAMED = CallOptions.Key.createWithDefault("streamed", () -> {});

    /** Carries the kind of the request if the caller has classified it already. Calls through a stub do not set it. */
    static final CallOptions.Key<RequestKind> KIND = CallOptions.Key.create("kind");

    private final CommandChannel channel;
    private final StreamedMethod<Q, R> streamed;
    private final CallOptions options;
    private final Context context = Context.current();
    private final Context.CancellationListener cancellation =
            cancelled -> fail(Contexts.statusFromCancelled(cancelled));
    private final AtomicBoolean closed = new AtomicBoolean();

    private Listener<R> listener = new Listener<>() {};
    private Metadata headers = new Metadata();
    private int requested;
    private @Nullable Q request;
    private boolean counted;
    private @Nullable ClientCall<Q, R> unary;

    CommandCall(CommandChannel channel, StreamedMethod<Q, R> streamed, CallOptions options) {
        this.channel = channel;
        this.streamed = streamed;
        this.options = options;
    }

    @Override
    public void start(Listener<R> responses, Metadata metadata) {
        listener = responses;
        headers = metadata;
    }

    @Override
    public synchronized void request(int messages) {
        requested = Math.max(requested, messages);
        if (unary != null) {
            unary.request(messages);
        }
    }

    @Override
    public void sendMessage(Q message) {
        request = message;
    }

    @Override
    public void halfClose() {
        // An acknowledgement is sent beside a client's next command, and is no reason to open a stream.
        counted = !closed.get() && !(request instanceof AcknowledgeOutcomesRequest);
        boolean concurrent = counted && channel.began();
        Optional<CommandStream> stream =
                (concurrent || !counted) && mayStream() ? channel.stream(headers, concurrent) : Optional.empty();
        if (stream.isPresent()) {
            context.addListener(cancellation, Runnable::run);
        }
        if (stream.isEmpty() || closed.get() || !stream.get().offer(this)) {
            startUnary(false);
        }
    }

    /** Returns whether a caller waits for it, and may then send another. */
    boolean hasCaller() {
        return counted;
    }

    /** Only a request with an id can be repeated if the stream breaks. */
    private boolean mayStream() {
        Deadline deadline = deadline();
        return request != null
                && (deadline == null || !deadline.isExpired())
                && requested > 0
                && request.getSerializedSize() <= CommandStreamLimits.STREAMED_REQUEST_BYTES_MAX
                && kindOf(request).repeatable();
    }

    private RequestKind kindOf(Q message) {
        RequestKind known = options.getOption(KIND);
        return known != null ? known : RequestKind.of(message);
    }

    /** Repeats the command after its stream broke. A unary call finds out why, or gets the outcome. */
    void repeat() {
        startUnary(true);
    }

    private synchronized void startUnary(boolean repeated) {
        if (closed.get()) {
            return;
        }
        Context previous = context.attach();
        try {
            unary = channel.unary().newCall(streamed.method(), options);
        } finally {
            context.detach(previous);
        }
        context.removeListener(cancellation);
        unary.start(
                new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end();
                        super.onClose(status, repeated ? withDoubt(status, trailers) : trailers);
                    }
                },
                headers);
        unary.request(requested);
        if (request != null) {
            unary.sendMessage(request);
        }
        unary.halfClose();
    }

    /** The refusal of a repetition may say nothing about the first copy. */
    private static Metadata withDoubt(Status status, Metadata trailers) {
        return ErrorDetails.attached(status.asRuntimeException(trailers))
                .filter(detail -> !ErrorDetails.settlesRequest(detail))
                .map(detail -> ErrorDetails.toGrpc(
                                detail.toBuilder().setOutcomeUnknown(true).build())
                        .getTrailers())
                .orElse(trailers);
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        fail(Status.CANCELLED.withDescription(message).withCause(cause));
    }

    /** Ends the call without a result. */
    synchronized void fail(Status status) {
        if (unary != null) {
            unary.cancel(status.getDescription(), status.getCause());
        } else {
            close(() -> listener.onClose(status, new Metadata()));
        }
    }

    @Nullable
    Deadline deadline() {
        Deadline own = options.getDeadline();
        Deadline inherited = context.getDeadline();
        return own == null || (inherited != null && inherited.isBefore(own)) ? inherited : own;
    }

    /** Returns the command as the stream sends it. */
    StreamedCommand command(long sequence) {
        options.getOption(ON_STREAMED).run();
        Deadline deadline = deadline();
        StreamedCommand.Builder command = StreamedCommand.newBuilder()
                .setSequence(sequence)
                .setTimeoutMillis(deadline == null ? 0 : Math.max(1, deadline.timeRemaining(TimeUnit.MILLISECONDS)));
        return streamed.setRequest()
                .apply(command, Objects.requireNonNull(request))
                .build();
    }

    /** Ends the call with its result. The listener gets a copy of the headers, which all results of a message share. */
    void answered(StreamedResult result, Metadata sharedHeaders) {
        if (result.hasError()) {
            StatusRuntimeException refusal = ErrorDetails.toGrpc(result.getError());
            close(() -> listener.onClose(refusal.getStatus(), Objects.requireNonNull(refusal.getTrailers())));
            return;
        }
        Metadata replyHeaders = new Metadata();
        replyHeaders.merge(sharedHeaders);
        close(() -> {
            Status status = Status.OK;
            try {
                listener.onHeaders(replyHeaders);
                listener.onMessage(streamed.getResponse().apply(result));
            } catch (RuntimeException failed) {
                status = Status.CANCELLED.withDescription("the listener failed").withCause(failed);
            }
            listener.onClose(status, new Metadata());
        });
    }

    private void close(Runnable callbacks) {
        if (end()) {
            context.removeListener(cancellation);
            Executor executor = Objects.requireNonNullElse(options.getExecutor(), Runnable::run);
            try {
                executor.execute(context.wrap(callbacks));
            } catch (RuntimeException failed) {
                // The other commands of the stream must still get their results.
                LoggerFactory.getLogger(CommandCall.class).warn("The listener of a call failed", failed);
            }
        }
    }

    private boolean end() {
        boolean first = !closed.getAndSet(true);
        if (first && counted) {
            channel.ended();
        }
        return first;
    }
}
