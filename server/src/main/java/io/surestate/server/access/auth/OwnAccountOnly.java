package io.surestate.server.access.auth;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.surestate.api.v1.ErrorCode;
import io.surestate.daemon.LoopbackPeers;
import io.surestate.server.api.Callers;
import io.surestate.server.error.Refused;
import java.net.SocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The entry of every call where identities are off: only the server's own account and root are served. Thread-safe. */
public final class OwnAccountOnly implements ServerInterceptor {
    private final LoopbackPeers peers = LoopbackPeers.ofThisProcess();
    private final ServerInterceptor anonymous = Callers.anonymous();

    /** Returns why a connection to any of the server's ports is not served. */
    public Optional<String> problem(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        return peers.stranger(local, remote)
                .map(stranger -> "caller: " + stranger + " (expected: " + peers.served()
                        + ", since a server without auth serves only its own account; see docs/operate/security.md)");
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        // A call within this process comes from the HTTP port, which has checked its connection.
        Optional<String> problem = remote instanceof AnonymousInProcessSocketAddress
                ? Optional.empty()
                : problem(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), remote);
        if (problem.isEmpty()) {
            return anonymous.interceptCall(call, headers, next);
        }
        Refused.of(ErrorCode.ERROR_CODE_PERMISSION_DENIED, problem.get()).close(call);
        return new ServerCall.Listener<>() {};
    }
}
