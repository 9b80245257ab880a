package io.surestate.server.api;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.surestate.api.Headers;

/** Adds {@link Headers#LEADER} to the replies of a follower. */
public record LeaderHeader(LeaderCalls leader) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (leader.leading()) {
            return next.startCall(call, headers);
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata reply) {
                        String address = leader.leaderHint();
                        if (!address.isEmpty()) {
                            reply.put(Headers.LEADER, address);
                        }
                        super.sendHeaders(reply);
                    }
                },
                headers);
    }
}
