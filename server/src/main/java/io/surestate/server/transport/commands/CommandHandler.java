package io.surestate.server.transport.commands;

import com.google.protobuf.Message;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.surestate.api.StreamedMethod;
import java.util.List;
import java.util.Objects;

/** A streamed method with the handler of its unary calls. */
record CommandHandler<Q extends Message, R extends Message>(
        StreamedMethod<Q, R> streamed, ServerCallHandler<Q, R> unary) {

    @SuppressWarnings("unchecked") // A method's name decides its types.
    static <Q extends Message, R extends Message> CommandHandler<Q, R> of(
            StreamedMethod<Q, R> streamed, List<ServerServiceDefinition> services) {
        return services.stream()
                .map(service -> service.getMethod(streamed.method().getFullMethodName()))
                .filter(Objects::nonNull)
                .map(found -> new CommandHandler<>(streamed, (ServerCallHandler<Q, R>) found.getServerCallHandler()))
                .findFirst()
                .orElseThrow();
    }
}
