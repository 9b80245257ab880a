package io.surestate.scheduler.queue;

/**
 * Decides which waiting job is next: that with the least key, then the one submitted earlier, then the one that arrived
 * earlier.
 */
public enum QueueOrder {
    /** Jobs start in the order of submission. */
    FCFS("fcfs"),
    /** The job with the shortest requested time starts first. */
    SJF("sjf"),
    /** The published learned formula F1 prefers jobs that are small, short and old. */
    F1("f1"),
    /**
     * The job with the smallest product of processors and requested time starts first. One that has waited for a day
     * precedes all others.
     */
    AREA("area", Prediction.NONE, 24),
    /**
     * The job with the smallest product of processors and predicted time starts first. One that has waited for a day
     * and a half precedes all others.
     */
    AREA_LEARNED("area-learned", Prediction.MEDIAN_RATIO, 36);

    private static final double F1_AGE_WEIGHT = 870;
    private static final long HOUR_SECONDS = 3_600;

    private final String label;
    private final Prediction prediction;
    private final long guardSeconds;

    QueueOrder(String label) {
        this.label = label;
        this.prediction = Prediction.NONE;
        this.guardSeconds = Long.MAX_VALUE;
    }

    QueueOrder(String label, Prediction prediction, long guardHours) {
        this.label = label;
        this.prediction = prediction;
        this.guardSeconds = guardHours * HOUR_SECONDS;
    }

    /** Returns the name shown to users. */
    public String label() {
        return label;
    }

    /** Returns the run-time predictor. */
    public Prediction prediction() {
        return prediction;
    }

    /** Returns the starvation limit. Jobs that have waited longer go first, oldest first. */
    public long guardSeconds() {
        return guardSeconds;
    }

    /** Returns the sort key, of which the lowest goes first. */
    double key(QueuedJob job) {
        return switch (this) {
            case FCFS -> 0;
            case SJF -> (double) job.requested();
            case F1 ->
                Math.log10((double) Math.max(1, job.requested())) * job.processors()
                        + F1_AGE_WEIGHT * Math.log10((double) Math.max(1, job.submitted()));
            // Jobs without a time limit follow all others, in order of arrival.
            case AREA, AREA_LEARNED -> job.hasLimit() ? (double) job.predicted() * job.processors() : Double.MAX_VALUE;
        };
    }
}
