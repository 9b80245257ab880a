package io.surestate.agent.core;

import io.surestate.api.limits.AgentLimits;

/**
 * Backoff for re-registration after hardware changes: immediate after a quiet period, slower while changes continue.
 * Each registration costs a command and an epoch. Agent thread only.
 */
final class RegistrationBackoff {
    /** The minimum quiet period. */
    private static final long QUIET_MILLIS = 60_000;

    private long lastMillis = Long.MIN_VALUE / 2;
    private long waitMillis = AgentLimits.HELLO_AGAIN_MILLIS_MIN;

    /** Whether it may register now; if so, counts the attempt. */
    boolean mayRegister(long nowMillis) {
        long quietMillis = nowMillis - lastMillis;
        if (quietMillis < waitMillis) {
            return false;
        }
        waitMillis = quietMillis >= Math.max(QUIET_MILLIS, 2 * waitMillis)
                ? AgentLimits.HELLO_AGAIN_MILLIS_MIN
                : Math.min(AgentLimits.HELLO_AGAIN_MILLIS_MAX, 2 * waitMillis);
        lastMillis = nowMillis;
        return true;
    }
}
