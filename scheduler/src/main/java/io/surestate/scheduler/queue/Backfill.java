package io.surestate.scheduler.queue;

/** The backfill rule: which jobs may start while the head of the queue does not fit. */
public enum Backfill {
    /** Nothing. Once the head does not fit it stays the head until it does, whatever comes. */
    NONE("none", true, Prediction.NONE) {
        @Override
        double key(QueueOrder order, QueuedJob job) {
            return 0;
        }

        @Override
        boolean admits(QueuedJob job, long now, Reservation reservation) {
            return false;
        }
    },
    /**
     * Jobs that end before the head's start, in arrival order. The head and its reservation stay fixed once computed.
     */
    STRICT("strict", true, Prediction.NONE) {
        @Override
        double key(QueueOrder order, QueuedJob job) {
            return 0;
        }

        @Override
        boolean admits(QueuedJob job, long now, Reservation reservation) {
            return now + job.requested() < reservation.at();
        }
    },
    /** Jobs that do not delay the head, in queue order. The head and its reservation are recomputed each pass. */
    EASY("easy", false, Prediction.NONE) {
        @Override
        double key(QueueOrder order, QueuedJob job) {
            return order.key(job);
        }
    },
    /** As {@link #EASY}, the shortest first. */
    EASY_SJBF("easy-sjbf", false, Prediction.NONE) {
        @Override
        double key(QueueOrder order, QueuedJob job) {
            return (double) job.predicted();
        }
    },
    /** As {@link #EASY_SJBF} by predicted run times, which also tell when running jobs end; the request corrects a wrong one. */
    EASY_PLUS("easy++", false, Prediction.LAST_TWO) {
        @Override
        double key(QueueOrder order, QueuedJob job) {
            return (double) job.predicted();
        }
    };

    private final String label;
    private final boolean headStays;
    private final Prediction prediction;

    Backfill(String label, boolean headStays, Prediction prediction) {
        this.label = label;
        this.headStays = headStays;
        this.prediction = prediction;
    }

    /** The name shown to users. */
    public String label() {
        return label;
    }

    /** The run-time predictor, if the order has none. */
    public Prediction prediction() {
        return prediction;
    }

    /** Whether a head that does not fit stays the head, and its reservation as it was. */
    boolean headStays() {
        return headStays;
    }

    /** Whether a job may run on beside the head. */
    boolean usesSpare() {
        return !headStays;
    }

    /** The backfill sort key; lowest first. */
    abstract double key(QueueOrder order, QueuedJob job);

    /** Whether a job that fits may start before the head. */
    boolean admits(QueuedJob job, long now, Reservation reservation) {
        return reservation.endOf(job, now) <= reservation.at() || reservation.spares(job);
    }
}
