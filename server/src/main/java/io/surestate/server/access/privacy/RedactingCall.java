package io.surestate.server.access.privacy;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;
import java.util.function.UnaryOperator;

/** A call whose replies pass through a function that decides what its caller sees. */
public final class RedactingCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final UnaryOperator<Message> replies;

    public RedactingCall(ServerCall<Q, R> call, UnaryOperator<Message> replies) {
        super(call);
        this.replies = replies;
    }

    @Override
    @SuppressWarnings("unchecked") // A redacted message keeps its type.
    public void sendMessage(R message) {
        super.sendMessage((R) replies.apply((Message) message));
    }
}
