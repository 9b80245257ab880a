package io.surestate.api.limits;

/** Limits of a statement of losses. */
public interface LossLimits {
    /** The length of its period. */
    int WINDOW_DAYS_MAX = 400;

    /** Jobs, and nodes, that it lists for each cause. */
    int SHARES_MAX = 1_000;

    /** Fragmentation is judged for so many sizes and shapes of jobs in one period: those that waited longest in all. */
    int NEEDS_MAX = 128;
}
