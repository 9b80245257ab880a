package io.surestate.scheduler.sizing;

import java.util.function.ToDoubleFunction;

/** Chooses the rule for the next task of one kind, and learns from each outcome. */
public interface RulePolicy {
    /** The same until the next outcome. */
    MemoryRule rule();

    /** Learns from what each rule would have wasted on the task that has finished, failed attempts included. */
    void learn(ToDoubleFunction<MemoryRule> waste);
}
