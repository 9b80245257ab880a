package io.surestate.scheduler.queue;

/** The run-time predictor. */
public enum Prediction {
    /** The prediction is the requested time. */
    NONE,
    /** The prediction is the requested time, scaled by the median fraction of it that jobs of this kind have used. */
    MEDIAN_RATIO,
    /** The prediction is the mean of the user's last two run times. */
    LAST_TWO
}
