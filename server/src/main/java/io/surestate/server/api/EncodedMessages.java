package io.surestate.server.api;

import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.io.InputStream;

/**
 * Shows interceptors a service's messages as the transport's streams. gRPC's own {@link
 * ServerInterceptors#useInputStreamMessages} buffers replies, which costs two copies and 16 KiB for each.
 */
final class EncodedMessages implements MethodDescriptor.Marshaller<InputStream> {
    private EncodedMessages() {}

    static ServerServiceDefinition of(ServerServiceDefinition service) {
        return ServerInterceptors.useMarshalledMessages(service, new EncodedMessages());
    }

    @Override
    public InputStream stream(InputStream message) {
        return message;
    }

    @Override
    public InputStream parse(InputStream bytes) {
        return bytes;
    }
}
