package io.surestate.api.limits;

/** Limits of the ledger: allocations, plans, holds and consumables. */
public interface LedgerLimits {
    /** Cluster-wide consumable resources, such as licences. */
    int CLUSTER_CONSUMABLES_MAX = 256;

    /** Live allocations, of tasks and named. */
    int LIVE_ALLOCATIONS_MAX = 1_000_000;

    int PLACEMENTS_PER_PLAN_MAX = 10_000;

    /** How long the copy of an external scheduler stays the active one after a renewal. */
    long SCHEDULER_LEASE_MILLIS = 3_000;

    /** For this long, the queue holds resources for a job whose turn has come. */
    long TURN_MILLIS = 10_000;

    /** A job that has missed its turn stays out of the queue for a second, which doubles up to this. */
    long TURN_BACKOFF_MILLIS_MAX = 60_000;

    /** One request claims or withdraws the turns of at most this many jobs. */
    int TURNS_PER_REQUEST_MAX = 1_000;

    /** The leader remembers this many sessions of the built-in placer. */
    int PLACER_SESSIONS_MAX = 32;

    int PLACER_SESSION_CHARS_MAX = 64;

    /** One principal can have this many streams of telemetry. */
    int TELEMETRY_STREAMS_PER_PRINCIPAL_MAX = 256;

    /** External schedulers of one principal that are active at once. */
    int SCHEDULER_LEASES_PER_PRINCIPAL_MAX = 256;

    long HOLD_TTL_MILLIS_MIN = 1_000;

    long HOLD_TTL_MILLIS_MAX = 7L * 24 * 3_600_000;

    /** How long an ended hold can still be asked about, in cluster time. */
    long HOLD_REMEMBERED_MILLIS = 3_600_000;

    /** Holds of one tenant. */
    int HOLDS_PER_TENANT_MAX = 10_000;

    /** Bandwidth of a link, bytes of a storage, a consumable resource, or a share of them: exact also where numbers are doubles. */
    long CONSUMABLE_AMOUNT_MAX = 1L << 53;

    /** Names of consumable resources that a task may ask for, and models that a device request may list. */
    int ALTERNATIVES_MAX = 64;

    /** Labels of a hold, or of a named allocation. */
    int LABELS_MAX = 16;

    /** The keys and values of labels in a plan, counted once for each allocation that gets them. */
    int LABEL_CHARS_PER_PLAN_MAX = 1 << 20;
}
