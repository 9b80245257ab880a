package io.surestate.scheduler.queue;

/** The backfill rule: which jobs may start while the head of the queue does not fit. */
public enum Backfill {
    /** No job is backfilled. A head that does not fit stays the head until it starts. */
    NONE("none", true, Prediction.NONE),
    /**
     * Jobs that end before the head's start are backfilled in arrival order. The head and its reservation stay fixed
     * once computed.
     */
    STRICT("strict", true, Prediction.NONE),
    /**
     * Jobs that do not delay the head are backfilled in queue order. The head and its reservation are recomputed in
     * each pass.
     */
    EASY("easy", false, Prediction.NONE),
    /** This works like {@link #EASY}, but backfills the shortest job first. */
    EASY_SJBF("easy-sjbf", false, Prediction.NONE),
    /**
     * This works like {@link #EASY_SJBF} with predicted run times, which also tell when running jobs end. A job that
     * outlives its prediction is expected to run for its requested time.
     */
    EASY_PLUS("easy++", false, Prediction.LAST_TWO);

    private final String label;
    private final boolean headStays;
    private final Prediction prediction;

    Backfill(String label, boolean headStays, Prediction prediction) {
        this.label = label;
        this.headStays = headStays;
        this.prediction = prediction;
    }

    /** Returns the name shown to users. */
    public String label() {
        return label;
    }

    /** Returns the run-time predictor that is used if the order has none. */
    public Prediction prediction() {
        return prediction;
    }

    /** Returns whether a head that does not fit stays the head, with an unchanged reservation. */
    boolean headStays() {
        return headStays;
    }

    /** Returns whether a backfilled job may keep running after the head has started. */
    boolean usesSpare() {
        return !headStays;
    }

    /** Returns the sort key for backfill, of which the lowest goes first. */
    double key(QueueOrder order, QueuedJob job) {
        return switch (this) {
            case NONE, STRICT -> 0;
            case EASY -> order.key(job);
            case EASY_SJBF, EASY_PLUS -> (double) job.predicted();
        };
    }
}
