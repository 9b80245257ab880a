package io.surestate.server.api;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;

/**
 * Answers bytes that are no message of the method with INVALID_ARGUMENT. Left to itself, gRPC answers "unknown application error" and
 * logs a stack for each, which lets anybody fill the log.
 */
public final class MalformedRequests implements ServerInterceptor {
    private MalformedRequests() {}

    /** The service with its requests parsed where a failure can be caught. */
    public static ServerServiceDefinition refusedBy(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(EncodedMessages.of(service), new MalformedRequests());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                if (refused) {
                    return;
                }
                try {
                    super.onMessage(message);
                } catch (StatusRuntimeException failed) {
                    if (failed.getStatus().getCode() != Status.Code.INTERNAL) {
                        throw failed;
                    }
                    refused = true;
                    refusal(call.getMethodDescriptor()).close(call);
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    public static Refused refusal(MethodDescriptor<?, ?> method) {
        return Refused.of(
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                "request: bytes that are no message of " + method.getFullMethodName()
                        + " (expected: its protobuf encoding)");
    }
}
