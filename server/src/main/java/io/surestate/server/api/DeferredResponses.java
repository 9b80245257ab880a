package io.surestate.server.api;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/**
 * The response stream of a call whose handlers are set after its service method has returned, which gRPC itself forbids.
 * Create it in the service method. A cancellation that precedes its handler is not lost.
 */
final class DeferredResponses<R> extends ServerCallStreamObserver<R> {
    private final ServerCallStreamObserver<R> caller;
    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    private volatile Runnable onReady = () -> {};

    DeferredResponses(StreamObserver<R> caller) {
        this.caller = (ServerCallStreamObserver<R>) caller;
        this.caller.setOnReadyHandler(() -> onReady.run());
        this.caller.setOnCancelHandler(() -> cancelled.complete(true));
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        onReady = handler;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        cancelled.thenRun(handler);
    }

    @Override
    public boolean isReady() {
        return caller.isReady();
    }

    @Override
    public boolean isCancelled() {
        return caller.isCancelled();
    }

    @Override
    public void onNext(R response) {
        caller.onNext(response);
    }

    @Override
    public void onError(Throwable failure) {
        caller.onError(failure);
    }

    @Override
    public void onCompleted() {
        caller.onCompleted();
    }

    @Override
    public void request(int count) {
        caller.request(count);
    }

    @Override
    public void disableAutoInboundFlowControl() {
        caller.disableAutoInboundFlowControl();
    }

    @Override
    public void setCompression(String compression) {
        caller.setCompression(compression);
    }

    @Override
    public void setMessageCompression(boolean enable) {
        caller.setMessageCompression(enable);
    }
}
