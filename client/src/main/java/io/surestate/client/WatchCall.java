package io.surestate.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.surestate.api.limits.ClientLimits;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.api.v1.WatchResponse;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * One watch stream at one server, with a small prefetch buffer. Read by one thread; any thread may {@link #cancel} it.
 */
final class WatchCall {
    /** A message or the end of the stream. */
    sealed interface Item {}

    record Received(WatchResponse message) implements Item {}

    /** The end of the stream. */
    record Over(StatusRuntimeException why) implements Item {}

    private final Endpoint endpoint;
    private final ClientCall<WatchRequest, WatchResponse> call;
    /** The messages that were asked for, and the end. */
    private final BlockingQueue<Item> arrived = new ArrayBlockingQueue<>(ClientLimits.WATCH_MESSAGES_AHEAD_MAX + 1);

    private WatchCall(Endpoint endpoint, ClientCall<WatchRequest, WatchResponse> call) {
        this.endpoint = endpoint;
        this.call = call;
    }

    /** Ends by {@link #cancel} alone, not with the gRPC call that the program may be serving meanwhile. */
    static WatchCall open(ClusterClient client, WatchRequest request) {
        Endpoint endpoint = client.endpoints().current();
        Context serving = Context.ROOT.attach();
        try {
            WatchCall watch = new WatchCall(
                    endpoint, client.channel(endpoint).newCall(WatchGrpc.getWatchChangesMethod(), CallOptions.DEFAULT));
            watch.begin(request);
            return watch;
        } finally {
            Context.ROOT.detach(serving);
        }
    }

    private void begin(WatchRequest request) {
        call.start(new Arrivals(), new Metadata());
        call.request(ClientLimits.WATCH_MESSAGES_AHEAD_MAX);
        call.sendMessage(request);
        call.halfClose();
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /** The next message or the end; empty = nothing came in that time. */
    Optional<Item> poll(long millis) throws InterruptedException {
        Item item = arrived.poll(millis, TimeUnit.MILLISECONDS);
        if (item instanceof Received) {
            call.request(1);
        }
        return Optional.ofNullable(item);
    }

    void cancel() {
        call.cancel("the reader is gone", null);
    }

    /** Runs on the network thread. The queue's capacity covers all requested messages. */
    private final class Arrivals extends ClientCall.Listener<WatchResponse> {
        @Override
        public void onMessage(WatchResponse message) {
            arrived.add(new Received(message));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            Status why = status.isOk() ? Status.UNAVAILABLE.withDescription("watch: ended by the server") : status;
            arrived.add(new Over(why.asRuntimeException(trailers)));
        }
    }
}
