package io.surestate.server.transport.commands;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.StreamedCommand;
import io.surestate.api.v1.StreamedResult;
import io.surestate.server.api.RequestDeadline;
import io.surestate.server.error.Refused;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One command of a stream, as a unary call from the stream's peer. Thread-safe. */
final class CommandCall<Q extends Message, R extends Message> extends ServerCall<Q, R> {
    private static final Logger LOG = LoggerFactory.getLogger(CommandCall.class);

    private final CommandHandler<Q, R> handler;
    private final ServerCall<?, ?> stream;
    private final StreamedCommand command;
    private final CompletableFuture<StreamedResult> closed = new CompletableFuture<>();
    private volatile StreamedResult.Builder response = StreamedResult.newBuilder();
    private volatile Metadata replyHeaders = new Metadata();

    CommandCall(CommandHandler<Q, R> handler, ServerCall<?, ?> stream, StreamedCommand command) {
        this.handler = handler;
        this.stream = stream;
        this.command = command;
    }

    /** Starts the call with the stream's metadata. */
    CompletableFuture<Answer> run(Metadata headers) {
        Listener<Q> listener = RequestDeadline.within(command.getTimeoutMillis(), () -> start(headers));
        return closed.thenApply(result -> new Answer(result, replyHeaders, listener::onComplete));
    }

    private Listener<Q> start(Metadata headers) {
        Listener<Q> listener = new Listener<>() {};
        try {
            listener = handler.unary().startCall(this, headers);
            listener.onMessage(handler.streamed().getRequest().apply(command));
            listener.onHalfClose();
        } catch (RuntimeException bug) {
            LOG.error("Internal error while starting a streamed command", bug);
            new Refused(Refused.detail(
                                    ErrorCode.ERROR_CODE_INTERNAL,
                                    "internal error: " + bug.getClass().getSimpleName())
                            .setOutcomeUnknown(true)
                            .build())
                    .close(this);
        }
        return listener;
    }

    @Override
    public void request(int messages) {
        // The only message is delivered at the start.
    }

    @Override
    public void sendHeaders(Metadata headers) {
        replyHeaders = headers;
    }

    @Override
    public void sendMessage(R message) {
        response = handler.streamed().setResponse().apply(response, message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        StreamedResult.Builder result =
                status.isOk() ? response : StreamedResult.newBuilder().setError(Refused.detailOf(status, trailers));
        closed.complete(result.setSequence(command.getSequence()).build());
    }

    @Override
    public boolean isCancelled() {
        return stream.isCancelled();
    }

    @Override
    public Attributes getAttributes() {
        return stream.getAttributes();
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return handler.streamed().method();
    }
}
