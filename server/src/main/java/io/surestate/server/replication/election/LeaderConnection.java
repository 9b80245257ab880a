package io.surestate.server.replication.election;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a follower connected to the leader of one term, and notices when it cannot reconnect. Thread-safe. */
final class LeaderConnection {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderConnection.class);

    private final long term;
    private final String leaderId;
    private final ManagedChannel channel;
    private final CompletableFuture<Boolean> lost = new CompletableFuture<>();

    LeaderConnection(long term, String leaderId, ManagedChannel channel) {
        this.term = term;
        this.leaderId = leaderId;
        this.channel = channel;
    }

    long term() {
        return term;
    }

    String leaderId() {
        return leaderId;
    }

    boolean isLost() {
        return lost.getNow(false);
    }

    /** True once a connection has closed and the next attempt has failed; false after {@link #stop}. */
    CompletableFuture<Boolean> lost() {
        return lost.copy();
    }

    /** Whether it was lost, and is back. */
    boolean hasRecovered() {
        return lost.isDone() && channel.getState(true) == ConnectivityState.READY;
    }

    void start() {
        observe(false);
    }

    void stop() {
        lost.complete(false);
    }

    /** A leader that was never reachable does not count, or a blocked port would cause one election after another. */
    private void observe(boolean wasConnected) {
        if (lost.isDone()) {
            return;
        }
        ConnectivityState state = channel.getState(true);
        if (state == ConnectivityState.READY && !wasConnected) {
            LOG.info("Connected to the leader of term {} at {}", term, channel.authority());
        }
        if (state == ConnectivityState.TRANSIENT_FAILURE && wasConnected) {
            lost.complete(true);
        } else if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, () -> observe(wasConnected || state == ConnectivityState.READY));
        }
    }
}
