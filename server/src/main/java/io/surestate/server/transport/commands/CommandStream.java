package io.surestate.server.transport.commands;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.surestate.api.limits.CommandStreamLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.StreamCommandsRequest;
import io.surestate.api.v1.StreamCommandsResponse;
import io.surestate.api.v1.StreamedCommand;
import io.surestate.api.v1.StreamedResult;
import io.surestate.server.error.Refused;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Reads the commands of one stream and starts their calls. gRPC calls it on one thread at a time. */
final class CommandStream extends ServerCall.Listener<StreamCommandsRequest> {
    private final ServerCall<StreamCommandsRequest, StreamCommandsResponse> call;
    private final Metadata headers;
    private final Map<Integer, CommandHandler<?, ?>> handlers;
    private final Consumer<Runnable> together;
    private final ResultSender results;

    CommandStream(
            ServerCall<StreamCommandsRequest, StreamCommandsResponse> call,
            Metadata headers,
            Map<Integer, CommandHandler<?, ?>> handlers,
            Consumer<Runnable> together,
            ScheduledExecutorService sender) {
        this.call = call;
        this.headers = headers;
        this.handlers = handlers;
        this.together = together;
        this.results = new ResultSender(call, sender);
    }

    CommandStream open() {
        call.sendHeaders(new Metadata());
        call.sendMessage(StreamCommandsResponse.getDefaultInstance());
        call.request(1);
        return this;
    }

    @Override
    public void onMessage(StreamCommandsRequest message) {
        List<StreamedCommand> commands = message.getCommandsList();
        if (commands.size() > CommandStreamLimits.COMMANDS_MAX) {
            results.abort(Refused.of(
                    ErrorCode.ERROR_CODE_TOO_LARGE,
                    "commands: " + commands.size() + " in one message (expected: at most "
                            + CommandStreamLimits.COMMANDS_MAX + ")"));
            return;
        }
        results.expect(commands.size(), message.getSerializedSize());
        AtomicInteger unanswered = new AtomicInteger(commands.size());
        int bytes = message.getSerializedSize();
        together.accept(() -> {
            for (StreamedCommand command : commands) {
                start(command).thenAccept(answer -> results.add(answer, unanswered.decrementAndGet() == 0 ? bytes : 0));
            }
        });
    }

    private CompletableFuture<Answer> start(StreamedCommand command) {
        CommandHandler<?, ?> handler = handlers.get(command.getRequestCase().getNumber());
        if (handler != null) {
            // An interceptor may change the metadata of its call.
            Metadata own = new Metadata();
            own.merge(headers);
            return new CommandCall<>(handler, call, command).run(own);
        }
        StreamedResult unknown = StreamedResult.newBuilder()
                .setSequence(command.getSequence())
                .setError(
                        Refused.detail(
                                ErrorCode.ERROR_CODE_UNSUPPORTED,
                                "request: none that this server takes in a stream (expected: a field of StreamedCommand, or a unary call)"))
                .build();
        return CompletableFuture.completedFuture(new Answer(unknown, new Metadata(), () -> {}));
    }

    @Override
    public void onReady() {
        results.flush();
    }

    @Override
    public void onHalfClose() {
        results.finish();
    }

    @Override
    public void onCancel() {
        results.discard();
    }

    @Override
    public void onComplete() {
        results.discard();
    }
}
