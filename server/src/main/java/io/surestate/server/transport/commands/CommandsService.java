package io.surestate.server.transport.commands;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.surestate.api.StreamedMethod;
import io.surestate.api.v1.CommandsGrpc;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The Commands gRPC service. It adds no rule of its own: each command passes the interceptors and the handler of its unary method. */
public final class CommandsService implements BindableService {
    private final Map<Integer, CommandHandler<?, ?>> handlers;
    private final Consumer<Runnable> together;
    private final ScheduledExecutorService sender;

    /**
     * Finds the handlers of all streamed methods.
     *
     * @param services with their interceptors
     * @param together runs the commands of one message so that they share log entries
     * @param sender sends the results
     */
    public CommandsService(
            List<ServerServiceDefinition> services, Consumer<Runnable> together, ScheduledExecutorService sender) {
        this.handlers = StreamedMethod.ALL.stream()
                .collect(Collectors.toUnmodifiableMap(
                        StreamedMethod::number, streamed -> CommandHandler.of(streamed, services)));
        this.together = together;
        this.sender = sender;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(CommandsGrpc.getServiceDescriptor())
                .addMethod(
                        CommandsGrpc.getStreamCommandsMethod(),
                        (call, headers) -> new CommandStream(call, headers, handlers, together, sender).open())
                .build();
    }
}
