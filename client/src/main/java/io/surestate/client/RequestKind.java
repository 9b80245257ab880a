package io.surestate.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.surestate.api.v1.RequestHeader;

/**
 * Classifies a request for retries.
 *
 * @param mutation carries a {@link RequestHeader}
 * @param requestId empty for reads
 */
record RequestKind(boolean mutation, String requestId) {
    static final String HEADER = "header";

    static RequestKind of(Object request) {
        if (request instanceof Message message) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(HEADER);
            if (field != null && message.getField(field) instanceof RequestHeader header) {
                return new RequestKind(true, header.getRequestId());
            }
        }
        return new RequestKind(false, "");
    }

    /** Whether the request is idempotent. */
    boolean repeatable() {
        return !mutation || !requestId.isEmpty();
    }

    /** Whether two servers may have it at once. A change of the servers has no header, and yet is no read. */
    boolean mayHedge(MethodDescriptor<?, ?> method) {
        return mutation
                ? repeatable()
                : String.valueOf(method.getBareMethodName()).matches("(Get|List|Explain|Who).*");
    }
}
