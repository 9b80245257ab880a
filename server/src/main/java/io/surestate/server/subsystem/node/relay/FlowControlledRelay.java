package io.surestate.server.subsystem.node.relay;

import io.grpc.stub.CallStreamObserver;
import java.util.function.IntConsumer;

/**
 * Relays messages between two streams with flow control: the next is requested only when the sink is ready.
 * Thread-safe.
 */
final class FlowControlledRelay<T> {
    private final IntConsumer source;
    private final CallStreamObserver<T> sink;
    private boolean owesRequest;
    private boolean ended;

    /** @param source asks for so many messages */
    FlowControlledRelay(IntConsumer source, CallStreamObserver<T> sink) {
        this.source = source;
        this.sink = sink;
    }

    synchronized void pass(T message) {
        if (!ended) {
            sink.onNext(message);
            skip();
        }
    }

    /** A message that is not passed on. */
    synchronized void skip() {
        owesRequest = true;
        askForMore();
    }

    /** To be called whenever the sink may take more. */
    synchronized void askForMore() {
        if (owesRequest && !ended && sink.isReady()) {
            owesRequest = false;
            source.accept(1);
        }
    }

    synchronized void complete() {
        if (!ended) {
            ended = true;
            sink.onCompleted();
        }
    }

    synchronized void fail(Throwable reason) {
        if (!ended) {
            ended = true;
            sink.onError(reason);
        }
    }

    /** The sink is gone. */
    synchronized void end() {
        ended = true;
    }
}
