package io.surestate.server.replication.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** The one reply of a unary call to another server, as a future. */
public final class FutureReply<R> implements StreamObserver<R> {
    private final CompletableFuture<R> reply = new CompletableFuture<>();

    private FutureReply() {}

    /**
     * Sends a request; {@code options} bound the time. Not in the gRPC context of the request that is being served: its end would cancel this
     * call, and others may wait for the same answer.
     */
    public static <Q, R> CompletableFuture<R> to(
            Channel server, MethodDescriptor<Q, R> method, CallOptions options, Q request) {
        FutureReply<R> observer = new FutureReply<>();
        Context serving = Context.ROOT.attach();
        try {
            ClientCalls.asyncUnaryCall(server.newCall(method, options), request, observer);
        } finally {
            Context.ROOT.detach(serving);
        }
        return observer.reply;
    }

    @Override
    public void onNext(R value) {
        reply.complete(value);
    }

    @Override
    public void onError(Throwable failure) {
        reply.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        reply.completeExceptionally(new IllegalStateException("the call ended without a reply"));
    }
}
