package io.surestate.scheduler.queue;

/** Which waiting job is next: the least key first, then the earlier submitted, then the earlier arrived. */
public enum QueueOrder {
    /** First come, first served. */
    FCFS("fcfs") {
        @Override
        double key(QueuedJob job) {
            return 0;
        }
    },
    /** The shortest request first. */
    SJF("sjf") {
        @Override
        double key(QueuedJob job) {
            return (double) job.requested();
        }
    },
    /** The published learned formula F1: few processors and short, and old. */
    F1("f1") {
        @Override
        double key(QueuedJob job) {
            return Math.log10((double) Math.max(1, job.requested())) * job.processors()
                    + F1_AGE_WEIGHT * Math.log10((double) Math.max(1, job.submitted()));
        }
    },
    /** The smallest area of processors and requested time first; what waited for a day comes before all else. */
    AREA("area", Prediction.NONE, 24) {
        @Override
        double key(QueuedJob job) {
            return area(job);
        }
    },
    /** The smallest area of processors and expected time first; what waited for a day and a half comes before all else. */
    AREA_LEARNED("area-learned", Prediction.MEDIAN_RATIO, 36) {
        @Override
        double key(QueuedJob job) {
            return area(job);
        }
    };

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

    /** The name shown to users. */
    public String label() {
        return label;
    }

    /** The run-time predictor. */
    public Prediction prediction() {
        return prediction;
    }

    /** Starvation guard: jobs that waited longer go first, oldest first. */
    public long guardSeconds() {
        return guardSeconds;
    }

    /** The sort key; lowest first. */
    abstract double key(QueuedJob job);

    /** Jobs without a time limit follow all others, in order of arrival. */
    private static double area(QueuedJob job) {
        return job.hasLimit() ? (double) job.predicted() * job.processors() : Double.MAX_VALUE;
    }
}
