package io.surestate.scheduler.gang;

import java.util.OptionalInt;
import java.util.function.IntPredicate;

/** Searches for the point from which, or up to which, a condition holds. */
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
                return OptionalInt.of(last(failed, probe, test.negate()) + 1);
            }
            failed = probe;
        }
        return OptionalInt.empty();
    }

    /**
     * Returns the greatest number between the two bounds that passes the test, or else the lower bound. The bounds themselves are not
     * tested.
     */
    public static int last(int passed, int failed, IntPredicate test) {
        int low = passed;
        int high = failed;
        while (high - low > 1) {
            int middle = low + (high - low) / 2;
            if (test.test(middle)) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
