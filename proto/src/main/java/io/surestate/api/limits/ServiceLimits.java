package io.surestate.api.limits;

/** Defines the bounds and defaults of services, their replicas and their probes. */
public interface ServiceLimits {
    int SERVICES_MAX = 1_000;

    int SERVICES_PER_TENANT_MAX = 100;

    /** One service may have this many desired replicas. */
    int REPLICAS_MAX = 500;

    /** A template may be this large, since each replica is a copy of it. */
    int TEMPLATE_BYTES_MAX = 64 << 10;

    /** One step submits at most this many replicas, and at most this many services submit any in one pass of the controller. */
    int SUBMISSIONS_MAX = 16;

    /** One log entry creates at most this many tasks, unless a single replica has more. */
    int TASKS_PER_STEP_MAX = 1_000;

    int PATH_CHARS_MAX = 1_024;

    long PERIOD_MILLIS_MIN = 200;

    long PERIOD_MILLIS_MAX = 5 * 60_000;

    long PERIOD_MILLIS_DEFAULT = 2_000;

    long TIMEOUT_MILLIS_MIN = 100;

    long TIMEOUT_MILLIS_MAX = 60_000;

    long TIMEOUT_MILLIS_DEFAULT = 2_000;

    int FAILURE_THRESHOLD_MAX = 100;

    int FAILURE_THRESHOLD_DEFAULT = 3;

    /** These bound the startup timeout, the unready timeout and the delay of scaling down. */
    long WAIT_MILLIS_MIN = 1_000;

    long WAIT_MILLIS_MAX = 86_400_000;

    long STARTUP_TIMEOUT_MILLIS_DEFAULT = 30 * 60_000;

    long UNREADY_TIMEOUT_MILLIS_DEFAULT = 10 * 60_000;

    /** Services that an earlier release has stored have this default. */
    long UNREADY_TIMEOUT_MILLIS_FIRST_DEFAULT = 60_000;

    long STABLE_AFTER_MILLIS_DEFAULT = 10_000;

    long STABLE_AFTER_MILLIS_MAX = 3_600_000;

    /** The version before a rollout remains the fallback until a new replica has stayed ready this long. */
    long FALLBACK_MILLIS = 10 * 60_000;

    long DOWN_DELAY_MILLIS_DEFAULT = 5 * 60_000;

    long STOP_DELAY_MILLIS_MAX = 2 * 60_000;

    /** This is twice the interval at which Traefik polls by default. */
    long STOP_DELAY_MILLIS_DEFAULT = 10_000;

    int METRICS_MAX = 4;

    /** A page of metrics may be this large. */
    int METRICS_BYTES_MAX = 4 << 20;

    long BACKOFF_MILLIS_MIN = 1_000;

    long BACKOFF_MILLIS_MAX = 5 * 60_000;

    /** The controller waits this long after the cluster has refused the job of a replica. */
    long REFUSAL_BACKOFF_MILLIS = 10_000;

    /** After this long without a failure, the backoff begins anew. */
    long BACKOFF_RESET_MILLIS = 10 * 60_000;

    /** The rollout of a version stops after this many failures of its replicas. */
    int ROLLOUT_FAILURES_MAX = 3;

    /** A replacement that is queued this long has found no room. */
    long PLACEMENT_WAIT_MILLIS = 5_000;
}
