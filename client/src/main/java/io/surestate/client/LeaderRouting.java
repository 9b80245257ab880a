package io.surestate.client;

import io.grpc.Metadata;
import io.surestate.api.Headers;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Moves a client whose mutations are forwarded by a follower to the leader. It moves only to a listed server, and only
 * once it is connected, because a firewall or proxy may hide the leader from this client. Thread-safe.
 */
final class LeaderRouting {
    /** Forwarded mutations between two attempts, so that a short-lived client opens no second connection. */
    static final int FORWARDED_PER_ATTEMPT = 8;

    private final Endpoints endpoints;
    private final Channels channels;
    private final AtomicLong forwarded = new AtomicLong();

    LeaderRouting(Endpoints endpoints, Channels channels) {
        this.endpoints = endpoints;
        this.channels = channels;
    }

    /** Takes the reply headers of a mutation that succeeded. */
    void learn(Metadata reply) {
        String leader = reply.get(Headers.LEADER);
        if (leader != null && forwarded.incrementAndGet() % FORWARDED_PER_ATTEMPT == 0) {
            Endpoint.read(leader)
                    .filter(endpoints.listed()::contains)
                    .filter(channels::connect)
                    .ifPresent(connected -> endpoints.hint(leader));
        }
    }
}
