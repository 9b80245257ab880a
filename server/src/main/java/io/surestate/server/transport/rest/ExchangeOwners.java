package io.surestate.server.transport.rest;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.surestate.server.transport.grpc.CallOwner;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Hands the {@link CallOwner} of each exchange across the in-process channel, by an id in a header. Thread-safe. */
final class ExchangeOwners implements ServerInterceptor {
    private static final Metadata.Key<String> ID =
            Metadata.Key.of("surestate-exchange", Metadata.ASCII_STRING_MARSHALLER);

    private final AtomicLong ids = new AtomicLong();
    private final Map<String, CallOwner> open = new ConcurrentHashMap<>();

    /** Adds the owner's id to the headers of a call. Returns what to run when the exchange is over. */
    Runnable register(CallOwner owner, Metadata headers) {
        String id = Long.toString(ids.incrementAndGet());
        open.put(id, owner);
        headers.put(ID, id);
        return () -> open.remove(id);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        CallOwner owner = open.get(String.valueOf(headers.get(ID)));
        return owner == null
                ? next.startCall(call, headers)
                : Contexts.interceptCall(owner.attachTo(Context.current()), call, headers, next);
    }
}
