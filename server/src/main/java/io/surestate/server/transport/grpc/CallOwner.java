package io.surestate.server.transport.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.surestate.server.api.Callers;

/**
 * Carries the principal of a call outwards to its transport, which charges memory to it. Access control runs further
 * inside, and before any message is read. Thread-safe.
 */
public final class CallOwner {
    private static final Context.Key<CallOwner> CURRENT = Context.key("surestate-call-owner");

    private volatile String principal = "";

    /** Returns the principal, or the empty string until access control has admitted the call. */
    public String principal() {
        return principal;
    }

    void admitted(String caller) {
        principal = caller;
    }

    /** Returns a context in which {@link #recorder} finds this owner. */
    public Context attachTo(Context context) {
        return context.withValue(CURRENT, this);
    }

    /** Returns the interceptor that records the principal. It must run inside access control. */
    public static ServerInterceptor recorder() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                CallOwner owner = CURRENT.get();
                if (owner != null) {
                    owner.admitted(Callers.charged());
                }
                return next.startCall(call, headers);
            }
        };
    }
}
