package io.surestate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.surestate.api.Headers;
import io.surestate.api.StreamedMethod;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The channel to one server. While several commands are in flight it sends them on one {@link CommandStream}. A lone command, and any
 * command until the server has accepted the stream, is a unary call. Thread-safe.
 */
final class CommandChannel extends Channel {
    /** So long a stream is used. That closes idle ones, and a server that refused a stream is asked again after as long. */
    private static final long STREAM_SECONDS = 30;
    /** Calls with other metadata replace a stream no sooner, since a token may differ in each call. */
    private static final long REPLACE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private static final Set<String> STREAMED_METADATA =
            Set.of(Headers.AUTHORIZATION.name(), Headers.ON_BEHALF_OF.name(), Headers.HISTORY_ID.name());

    private record Opened(CommandStream stream, List<Optional<String>> metadata, long nanos) {}

    private final Channel unary;
    private final ScheduledExecutorService loop;
    private final AtomicInteger inFlight = new AtomicInteger();
    private @Nullable Opened current;

    /** @param loop has one thread */
    CommandChannel(Channel unary, ScheduledExecutorService loop) {
        this.unary = unary;
        this.loop = loop;
    }

    @Override
    @SuppressWarnings("unchecked") // The streamed method has the same descriptor.
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        if (options.getCredentials() != null || options.getOption(ClusterClient.UNARY_ONLY)) {
            return unary.newCall(method, options);
        }
        return StreamedMethod.of(method)
                .map(streamed -> (ClientCall<Q, R>) new CommandCall<>(this, streamed, options))
                .orElseGet(() -> unary.newCall(method, options));
    }

    @Override
    public String authority() {
        return unary.authority();
    }

    Channel unary() {
        return unary;
    }

    /** Counts a command until {@link #ended}; true if others are in flight or about to be. */
    boolean began() {
        return inFlight.getAndIncrement() > 0 || expectsSeveral();
    }

    private synchronized boolean expectsSeveral() {
        return current != null && current.stream.expectsSeveral();
    }

    void ended() {
        inFlight.decrementAndGet();
    }

    /** The stream for calls with this metadata, if there is one. It takes commands only once the server has accepted it. */
    synchronized Optional<CommandStream> stream(Metadata headers, boolean mayOpen) {
        if (!STREAMED_METADATA.containsAll(headers.keys())) {
            return Optional.empty();
        }
        List<Optional<String>> metadata = List.of(
                Optional.ofNullable(headers.get(Headers.AUTHORIZATION)),
                Optional.ofNullable(headers.get(Headers.ON_BEHALF_OF)),
                Optional.ofNullable(headers.get(Headers.HISTORY_ID)));
        if (current != null && current.metadata.equals(metadata) && !current.stream.isBroken()) {
            return Optional.of(current.stream);
        }
        if (mayOpen && (current == null || System.nanoTime() - current.nanos >= REPLACE_NANOS_MIN)) {
            open(headers, metadata);
        }
        return Optional.empty();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for it.
    private void open(Metadata headers, List<Optional<String>> metadata) {
        retireStream();
        CommandStream stream = CommandStream.open(unary, headers, loop);
        current = new Opened(stream, metadata, System.nanoTime());
        loop.schedule(() -> retire(stream), STREAM_SECONDS, TimeUnit.SECONDS);
    }

    private synchronized void retire(CommandStream stream) {
        if (current != null && current.stream.equals(stream)) {
            retireStream();
        }
    }

    /** Later commands get a new stream; those in flight are still answered. */
    synchronized void retireStream() {
        if (current != null) {
            current.stream.finish();
            current = null;
        }
    }
}
