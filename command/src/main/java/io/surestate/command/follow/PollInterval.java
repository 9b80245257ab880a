package io.surestate.command.follow;

import java.time.Duration;

/** Chooses the pauses between reads of a job. They are short at first, since many jobs start or end at once. Not thread-safe. */
public final class PollInterval {
    private static final Duration FIRST = Duration.ofMillis(10);

    private final Duration longest;
    private Duration next = FIRST;

    public PollInterval(Duration longest) {
        this.longest = longest;
    }

    public Duration next() {
        Duration now = next;
        Duration longer = now.multipliedBy(5).dividedBy(4);
        next = longer.compareTo(longest) < 0 ? longer : longest;
        return now;
    }

    void reset() {
        next = FIRST;
    }
}
