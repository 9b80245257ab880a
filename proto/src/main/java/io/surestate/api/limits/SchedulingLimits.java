package io.surestate.api.limits;

/** Limits of the queue, tenants, reservations and placement rules. */
public interface SchedulingLimits {
    long RESERVE_AFTER_MILLIS_DEFAULT = 300_000;

    long RESERVE_AFTER_MILLIS_MIN = 1_000;

    long RESERVE_AFTER_MILLIS_MAX = 30L * 24 * 3_600_000;

    long STARVATION_LIMIT_MILLIS_DEFAULT = 36 * 3_600_000L;

    long HALF_LIFE_MILLIS_DEFAULT = 86_400_000;

    /** Of the starvation limit and the half-life. */
    long QUEUE_SETTING_MILLIS_MIN = 1_000;

    long QUEUE_SETTING_MILLIS_MAX = 365 * 86_400_000L;

    long DOMAIN_WAIT_MILLIS_MAX = 365 * 86_400_000L;

    /** This is the longest minimum run time of the cluster or of a class. */
    long MIN_RUN_MILLIS_MAX = 365 * 86_400_000L;

    /** A job that states only {@code maxDomains} waits this long, which is Slurm's default for {@code max_switch_wait}. */
    long DOMAIN_WAIT_MILLIS_DEFAULT = 300_000;

    /** An elastic gang is assumed to pause for this long when its size changes. */
    long RESIZE_TIME_MILLIS_DEFAULT = 60_000;

    /** A job's {@code resizeTime} is at most this. */
    long RESIZE_TIME_MILLIS_MAX = 86_400_000;

    /** A job's {@code maxDomains} is at most this. */
    int DOMAINS_PER_JOB_MAX = 10_000;

    int ACCELERATOR_MODELS_MAX = 64;

    int PRECISIONS_PER_MODEL_MAX = 16;

    int CLASSES_PER_MODEL_MAX = 16;

    long UNITS_PER_DEVICE_MAX = 1L << 40;

    /** Of one rule of placement. */
    int RULE_WEIGHT_MAX = 100;

    /** Rules of one type of job that the cluster's record keeps. */
    int RULES_PER_TYPE_MAX = 32;

    /** Tenants that are created. */
    int TENANTS_MAX = 1_000;

    /** Levels of the tenant tree. */
    int TENANT_DEPTH_MAX = 8;

    /** Kinds and classes of devices in one quota. */
    int QUOTA_DEVICES_MAX = 16;

    /** Entries of imported usage in one tenant. */
    int PAST_USAGE_ENTRIES_MAX = 10_000;

    /** Advance reservations. */
    int RESERVATIONS_MAX = 256;

    /** All advance reservations together, as encoded. */
    int RESERVATIONS_BYTES_MAX = 2 << 20;

    /** Tenants of one advance reservation. */
    int RESERVATION_TENANTS_MAX = 64;

    /** Queued jobs that an estimate simulates and that {@code ssctl queue} lists. */
    int ESTIMATED_JOBS_MAX = 500;

    /** Finished jobs from which a new leader learns run times and past usage. */
    int LEARNED_JOBS_MAX = 20_000;

    /** Finished jobs from which a new leader trains its predictors of size, type and demand. */
    int PREDICTION_JOBS_MAX = 200_000;

    /** The same for the tasks of those jobs. */
    int PREDICTION_TASKS_MAX = 2_000_000;

    /** Kinds of jobs whose run times a scheduling queue remembers. */
    int RUN_KINDS_MAX = 100_000;

    /** The largest limit on the pending jobs or tasks of a tenant. */
    int PENDING_LIMIT_MAX = 1_000_000_000;

    /** The shortest time before an idle policy warns, and between its warning and the cancel. */
    long IDLE_POLICY_MILLIS_MIN = 1_000;

    long IDLE_POLICY_MILLIS_MAX = 365 * 86_400_000L;
}
