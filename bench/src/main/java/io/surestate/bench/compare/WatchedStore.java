package io.surestate.bench.compare;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** The gRPC calls of one system that {@link WatchLatency} measures. */
interface WatchedStore {
    /** Creates an object at the leader, and returns once that is acknowledged. */
    void write(String name);

    /** Reads the object at a follower, linearizably. */
    void read(String name);

    /**
     * Opens a watch that ends with the current gRPC context.
     *
     * @param messages gets for each message whether it reports a write
     */
    void watch(boolean atLeader, Consumer<Boolean> messages);

    /** Ignores the end of the stream, since a watcher that misses a write fails the measurement. */
    static <R> StreamObserver<R> observer(Consumer<R> messages) {
        return new StreamObserver<>() {
            @Override
            public void onNext(R message) {
                messages.accept(message);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        };
    }
}
