package io.surestate.api.limits;

/** These are the limits and defaults of rolling maintenance. */
public interface MaintenanceLimits {
    /** Finished maintenances count too, until they are deleted. */
    int MAINTENANCES_MAX = 32;

    /** So many batches of one maintenance may be out of service at a time. */
    int UNAVAILABLE_MAX = 256;

    int REASON_CHARS_MAX = 200;

    long TIMEOUT_MILLIS_DEFAULT = 2 * 3_600_000L;

    long TIMEOUT_MILLIS_MIN = 1_000;

    long TIMEOUT_MILLIS_MAX = 7 * 86_400_000L;

    long STABLE_AFTER_MILLIS_DEFAULT = 30_000;

    long STABLE_AFTER_MILLIS_MIN = 100;

    long STABLE_AFTER_MILLIS_MAX = 86_400_000;
}
