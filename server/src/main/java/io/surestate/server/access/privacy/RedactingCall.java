package io.surestate.server.access.privacy;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;

/** A call of a member, whose replies pass through {@link MemberReplies}. */
public final class RedactingCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final MemberReplies replies;

    public RedactingCall(ServerCall<Q, R> call, MemberReplies replies) {
        super(call);
        this.replies = replies;
    }

    @Override
    @SuppressWarnings("unchecked") // A redacted message keeps its type.
    public void sendMessage(R message) {
        super.sendMessage((R) replies.of((Message) message));
    }
}
