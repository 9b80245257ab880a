package io.surestate.server.transport.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.surestate.api.Headers;

/** Translates replies for the Java clients of earlier releases, which their user agents identify. */
final class LegacyClients implements ServerInterceptor {
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String agent = String.valueOf(headers.get(USER_AGENT));
        // Clients up to 0.3.0 have gRPC's own user agent, and 0.4.0 has no version in its own.
        boolean lacksEvents = agent.startsWith("grpc-java");
        if (!lacksEvents && !agent.startsWith(Headers.CLIENT_USER_AGENT + " ")) {
            return next.startCall(call, headers);
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    @SuppressWarnings("unchecked") // The message keeps its type.
                    public void sendMessage(R message) {
                        super.sendMessage((R) LegacyConflictKinds.translate(
                                lacksEvents ? LegacyEventKinds.translate(message) : message));
                    }
                },
                headers);
    }
}
