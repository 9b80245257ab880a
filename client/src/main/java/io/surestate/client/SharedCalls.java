package io.surestate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The calls of one client on {@link SharedConnections}: adds its token, reports its responses, and cancels them. Thread-safe. */
final class SharedCalls implements ClientInterceptor {
    private final Credentials credentials;
    private final SharedConnections.Observer observer;
    private final Set<ClientCall<?, ?>> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closed = new AtomicBoolean();

    SharedCalls(Credentials credentials, SharedConnections.Observer observer) {
        this.credentials = credentials;
        this.observer = observer;
    }

    /** Throws once the client is closed. */
    Channel on(Channel shared) {
        if (closed.get()) {
            throw new IllegalStateException("client: closed (expected: open)");
        }
        return credentials.authenticate(ClientInterceptors.intercept(shared, this));
    }

    /** For calls that may outlive the client. */
    Channel detachedOn(Channel shared) {
        return credentials.authenticate(shared);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(
                method.toBuilder().setResponseMarshaller(observed(method)).build(), options);
        return new ForwardingClientCall.SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                call.start(
                        new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                running.remove(call);
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
                running.add(call);
                if (closed.get()) {
                    cancelAll();
                }
            }
        };
    }

    private <R> MethodDescriptor.Marshaller<R> observed(MethodDescriptor<?, R> method) {
        return new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(R response) {
                return method.streamResponse(response);
            }

            @Override
            public R parse(InputStream in) {
                try {
                    byte[] bytes = in.readAllBytes();
                    observer.onResponse(String.valueOf(method.getBareMethodName()), bytes.length);
                    return method.parseResponse(new ByteArrayInputStream(bytes));
                } catch (IOException unreadable) {
                    throw new UncheckedIOException(unreadable);
                }
            }
        };
    }

    void close() {
        if (!closed.getAndSet(true)) {
            cancelAll();
            observer.onClose();
        }
    }

    private void cancelAll() {
        running.forEach(call -> call.cancel("the client was closed", null));
    }
}
