package io.surestate.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.surestate.api.ErrorCodes;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import java.util.Optional;

/** Finds the {@link ErrorDetail} of a failed call, or says what a bare gRPC status means. */
public final class ErrorDetails {
    private ErrorDetails() {}

    /** What went wrong with a call to {@code server} that ended by {@code failure}. */
    public static ErrorDetail of(Throwable failure, Endpoint server) {
        return attached(failure).orElseGet(() -> BareStatus.explain(Status.fromThrowable(failure), server));
    }

    /** The error detail sent by the server, if any. */
    static Optional<ErrorDetail> attached(Throwable failure) {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        if (status == null) {
            return Optional.empty();
        }
        for (Any any : status.getDetailsList()) {
            if (any.is(ErrorDetail.class)) {
                try {
                    return Optional.of(any.unpack(ErrorDetail.class));
                } catch (InvalidProtocolBufferException e) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    /** The failure of a unary call that the server refused so. */
    static StatusRuntimeException toGrpc(ErrorDetail detail) {
        return ErrorCodes.toGrpc(detail, ErrorCodes.describe(detail));
    }

    /** With one request id the servers give one answer, so a refusal of its content settles earlier doubt. */
    static boolean settlesRequest(ErrorDetail detail) {
        ErrorCode code = detail.getCode();
        return !detail.getRetryable()
                && code != ErrorCode.ERROR_CODE_INTERNAL
                && code != ErrorCode.ERROR_CODE_UNAUTHENTICATED
                && code != ErrorCode.ERROR_CODE_PERMISSION_DENIED
                && code != ErrorCode.ERROR_CODE_HISTORY_CHANGED
                && code != ErrorCode.ERROR_CODE_REQUEST_EXPIRED;
    }

    /** An error detected by the client. */
    static ErrorDetail local(ErrorCode code, String message) {
        return ErrorDetail.newBuilder()
                .setCode(code)
                .setCategory(ErrorCodes.category(code))
                .setRetryable(ErrorCodes.retryable(code))
                .setMessage(message)
                .build();
    }
}
