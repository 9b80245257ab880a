package io.surestate.agent.hooks;

import io.surestate.api.node.AttachConditions;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Raises and clears a node's {@link AttachConditions}. Only another task can show that attaching works again, so that condition
 * expires, and lasts twice as long after each further failure. Only the agent thread uses it.
 */
final class AttachHealth {
    private static final long HOLD_DOWN_MILLIS = 60_000;
    private static final int DOUBLINGS_MAX = 4;

    private final BiConsumer<String, String> listener;
    private final Map<String, String> reasons = new HashMap<>();
    private long untilMillis = Long.MIN_VALUE;
    private int doublings;

    /** @param listener gets each change of a condition, with an empty reason if it has ended */
    AttachHealth(BiConsumer<String, String> listener) {
        this.listener = listener;
    }

    /** The failures of tasks that were placed before the condition was known count as one. */
    void attachFailed(String error, long nowMillis) {
        if (nowMillis >= untilMillis) {
            untilMillis = nowMillis + (HOLD_DOWN_MILLIS << doublings);
            doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
            set(AttachConditions.ATTACH, error);
        }
    }

    void attachPassed(long nowMillis) {
        if (nowMillis >= untilMillis) {
            doublings = 0;
        }
    }

    /** @param detachProblem is empty if no detach fails */
    void poll(String detachProblem, long nowMillis) {
        set(AttachConditions.DETACH, detachProblem);
        if (nowMillis >= untilMillis) {
            set(AttachConditions.ATTACH, "");
        }
    }

    private void set(String condition, String reason) {
        if (!reason.equals(reasons.getOrDefault(condition, ""))) {
            reasons.put(condition, reason);
            listener.accept(condition, reason);
        }
    }
}
