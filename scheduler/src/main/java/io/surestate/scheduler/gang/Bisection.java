package io.surestate.scheduler.gang;

import java.util.OptionalInt;
import java.util.function.IntPredicate;

/** Searches for the point from which a condition holds. */
public final class Bisection {
    private Bisection() {}

    /**
     * Returns the least number from {@code from} up to, but not including, {@code end} that passes the test. The steps
     * double from the start, so an early answer is cheap. The result has passed the test even if the test is not
     * monotonic.
     */
    public static OptionalInt first(int from, int end, IntPredicate test) {
        int failed = from - 1;
        for (long step = 1; failed < end - 1; step *= 2) {
            int probe = (int) Math.min(end - 1L, failed + step);
            if (test.test(probe)) {
                return OptionalInt.of(between(failed, probe, test));
            }
            failed = probe;
        }
        return OptionalInt.empty();
    }

    private static int between(int failed, int passed, IntPredicate test) {
        int low = failed;
        int high = passed;
        while (high - low > 1) {
            int middle = low + (high - low) / 2;
            if (test.test(middle)) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return high;
    }
}
