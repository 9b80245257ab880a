package io.surestate.agent.core;

import io.surestate.api.limits.AgentLimits;

/**
 * Timeouts that grow with the leader's recent response times, as TCP's retransmission timeout does. With fixed ones,
 * the agents of an overloaded leader would register again and again, and keep it overloaded. Agent thread only.
 */
final class ResponseTimeouts {
    /** A timeout is this many times the longest recent response time. */
    private static final int FACTOR = 2;

    private static final double DECAY = 0.9;

    private long peakMillis;

    /** Records how long a request waited for its response, or until it timed out. */
    void observe(long waitedMillis) {
        peakMillis = Math.max(waitedMillis, (long) (peakMillis * DECAY));
    }

    long registrationMillis() {
        return stretched(AgentLimits.HELLO_MILLIS_MAX);
    }

    long heartbeatMillis(long intervalMillis) {
        return stretched(intervalMillis * AgentLimits.HEARTBEATS_UNANSWERED_MAX);
    }

    private long stretched(long baseMillis) {
        return Math.max(baseMillis, Math.min(FACTOR * peakMillis, AgentLimits.TIMEOUT_STRETCH_MAX * baseMillis));
    }
}
