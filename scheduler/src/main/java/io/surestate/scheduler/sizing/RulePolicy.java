package io.surestate.scheduler.sizing;

import java.util.function.Function;

/** Chooses the rule for the next task of one kind, and learns from each outcome. */
public interface RulePolicy {
    /** Returns the rule, which stays the same until the next outcome. */
    MemoryRule rule();

    /** Learns from what each rule would have done to the task that has finished. */
    void learn(Function<MemoryRule, Outcome> outcomes);

    /**
     * The cost of one task under one rule.
     *
     * @param waste in byte-milliseconds, failed attempts included
     */
    record Outcome(double waste, boolean retried) {}
}
