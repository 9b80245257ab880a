package io.surestate.server.api;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/** Relays the leader's responses to a follower's caller, and reports if the leader goes away. */
public final class ForwardedResponses<Q, R> implements ClientResponseObserver<Q, R> {
    private final ServerCallStreamObserver<R> caller;

    /** The next response is requested only when the caller can take it, so that a stalled reader costs no memory. */
    private final AtomicBoolean owesRequest = new AtomicBoolean();

    private volatile IntConsumer leader = messages -> {};

    private final UnaryOperator<Throwable> explain;

    public ForwardedResponses(StreamObserver<R> caller) {
        this(caller, ForwardedResponses::reported);
    }

    /** For the responses of another sender, whose failure {@code explain} turns into the caller's. */
    public ForwardedResponses(StreamObserver<R> caller, UnaryOperator<Throwable> explain) {
        this.explain = explain;
        this.caller = (ServerCallStreamObserver<R>) caller;
        this.caller.setOnReadyHandler(this::requestIfReady);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> toLeader) {
        toLeader.disableAutoRequestWithInitial(1);
        leader = toLeader::request;
    }

    @Override
    public void onNext(R answer) {
        caller.onNext(answer);
        owesRequest.set(true);
        requestIfReady();
    }

    private void requestIfReady() {
        if (caller.isReady() && owesRequest.getAndSet(false)) {
            leader.accept(1);
        }
    }

    @Override
    public void onError(Throwable failure) {
        caller.onError(explain.apply(failure));
    }

    @Override
    public void onCompleted() {
        caller.onCompleted();
    }

    /** The error that the caller sees when a forwarded stream fails. */
    public static Throwable reported(Throwable failure) {
        return Replies.toGrpc(failure, Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "leader: no answer in time"));
    }
}
