package io.surestate.scheduler.sizing;

import java.util.function.ToLongFunction;

/** A way to size the first attempt from the latest samples. */
public enum MemoryRule {
    LEAST_WASTE("least-waste", 1, SampleWindow::leastWaste),
    LEAST_WASTE_2("least-waste", 1.02, SampleWindow::leastWaste),
    LEAST_WASTE_10("least-waste", 1.1, SampleWindow::leastWaste),
    MAX("max", 1, window -> window.memory(1)),
    MAX_2("max", 1.02, window -> window.memory(1)),
    MAX_10("max", 1.1, window -> window.memory(1)),
    P90_2("p90", 1.02, window -> window.memory(0.9)),
    P90_15("p90", 1.15, window -> window.memory(0.9)),
    MEDIAN_15("median", 1.15, window -> window.memory(0.5)),
    RECENT_5("last4", 1.05, window -> window.largestOfLast(4)),
    CAUTIOUS("cautious", 1, SampleWindow::cautious);

    /** This slack keeps a task that needs a few pages more than any before from running twice. */
    private static final long SLACK_BYTES = 16L << 20;

    private final String statistic;
    private final double factor;

    @SuppressWarnings("ImmutableEnumChecker")
    private final ToLongFunction<SampleWindow> bytes;

    MemoryRule(String statistic, double factor, ToLongFunction<SampleWindow> bytes) {
        this.statistic = statistic;
        this.factor = factor;
        this.bytes = bytes;
    }

    /** Returns a label such as {@code p90*1.15}. */
    public String label() {
        return factor == 1 ? statistic : statistic + "*" + factor;
    }

    MemorySteps steps(SampleWindow window, long request) {
        return MemorySteps.of((long) (bytes.applyAsLong(window) * factor) + SLACK_BYTES, window.memory(1), request);
    }
}
