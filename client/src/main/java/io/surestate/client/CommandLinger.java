package io.surestate.client;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long the commands of a stream wait for others. Not thread-safe.
 *
 * <p>A log entry costs far more than a command, and each message takes one. Blocking callers that were answered together
 * wake one by one, so without a wait they would split into groups that never merge again.
 */
final class CommandLinger {
    private static final long CALLERS_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long RESULTS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Larger messages gain less than they lose by leaving the server idle. */
    private static final int ENOUGH_COMMANDS = 32;

    private int unsent;
    private long oldestUnsentNanos;
    /** Counts the callers that have just been answered and have sent nothing since. */
    private int expected;

    private long answeredNanos;
    /** Counts the unanswered commands of the last message. Those of earlier ones are slow, and are not waited for. */
    private int inFlight;

    private long firstInFlight;
    private long sentNanos;

    void queued(boolean byCaller, long now) {
        if (unsent++ == 0) {
            oldestUnsentNanos = now;
        }
        if (byCaller && expected > 0) {
            expected--;
        }
    }

    void sent(long firstSequence, long now) {
        inFlight = unsent;
        unsent = 0;
        firstInFlight = firstSequence;
        sentNanos = now;
    }

    void answered(long sequence, boolean toCaller, long now) {
        if (sequence >= firstInFlight) {
            inFlight--;
        }
        if (toCaller) {
            expected = expected(now) + 1;
            answeredNanos = now;
        }
    }

    /** Returns how many callers may be about to send their next command. */
    int expected(long now) {
        return now - answeredNanos < CALLERS_NANOS ? expected : 0;
    }

    /** Returns 0 if the queued commands are due. Fewer than are in flight would wait at the server too. */
    long waitNanos(long now) {
        long forCallers = expected > 0 ? answeredNanos + CALLERS_NANOS - now : 0;
        long forResults = inFlight > unsent ? sentNanos + RESULTS_NANOS - now : 0;
        long longest = unsent < ENOUGH_COMMANDS ? oldestUnsentNanos + RESULTS_NANOS - now : 0;
        return Math.max(0, Math.min(longest, Math.max(forCallers, forResults)));
    }
}
