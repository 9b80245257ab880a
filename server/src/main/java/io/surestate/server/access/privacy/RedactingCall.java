package io.surestate.server.access.privacy;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;

/** A call of a member, whose replies pass a {@link Redaction}. */
public final class RedactingCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Redaction redaction;

    public RedactingCall(ServerCall<Q, R> call, Redaction redaction) {
        super(call);
        this.redaction = redaction;
    }

    @Override
    @SuppressWarnings("unchecked") // A redacted message keeps its type.
    public void sendMessage(R message) {
        super.sendMessage((R) redaction.of((Message) message));
    }
}
