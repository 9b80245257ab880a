package io.surestate.api.limits;

/** Limits of requests: messages, names, request ids and pages. */
public interface ApiLimits {
    /** Objects that one request puts or deletes. */
    int RESOURCES_PER_REQUEST_MAX = 2_000;

    /** One gRPC message between clients, agents and servers, and one Raft message between servers. */
    int MESSAGE_BYTES_MAX = 16 << 20;

    /** One client command, encoded. */
    int COMMAND_BYTES_MAX = 8 << 20;

    int NAME_CHARS_MAX = 253;

    int LABEL_CHARS_MAX = 63;

    int REQUEST_ID_CHARS_MAX = 64;

    int REASON_CHARS_MAX = 1_024;

    long REQUEST_TTL_MILLIS_DEFAULT = 600_000;

    long REQUEST_TTL_MILLIS_MAX = 7L * 24 * 3_600_000;

    /** Outcomes kept for one tenant and principal. */
    int REQUESTS_PER_PRINCIPAL_MAX = 100_000;

    /** Ids of acknowledged and sealed requests that are remembered for one tenant and principal. */
    int USED_IDS_PER_PRINCIPAL_MAX = 1_000_000;

    /** Request ids that one message acknowledges. */
    int ACKNOWLEDGED_PER_MESSAGE_MAX = 1_000;

    int OUTCOME_BYTES_MAX = 64 << 10;

    /** A server keeps a larger outcome only in its database. */
    int OUTCOME_IN_HEAP_BYTES_MAX = 1 << 10;

    /** The outcomes in the database may take this much, or twice the heap if that is more. */
    long STORED_OUTCOMES_BYTES_MIN = 2L << 30;

    /** One request cancels or updates at most this many jobs. */
    int JOBS_PER_REQUEST_MAX = 500;

    /** At most this many of those may be ranges, since each takes time in proportion to its array. */
    int RANGES_PER_REQUEST_MAX = 20;

    /** A field of a job filter has at most this many values. */
    int FILTER_VALUES_MAX = 1_000;

    /** A search gathers fewer uids than this for a name prefix. If more finished jobs have the prefix, it reads every job instead. */
    int NAME_MATCHES_MAX = 2_000_000;

    /** A summary of jobs keeps at most this many variables. */
    int SUMMARY_VARIABLES_MAX = 64;

    /** A page of summaries ends at this size, so that a process can read many lists at once. */
    int SUMMARY_PAGE_BYTES_MAX = 384 << 10;

    int PAGE_SIZE_DEFAULT = 500;

    int PAGE_SIZE_MAX = 5_000;

    /** Bytes after which a page takes no further item: with the last one it stays below the 4 MiB that gRPC clients take by default. */
    int PAGE_BYTES_MAX = 2 << 20;

    /** Lists may be pinned to this many views. Beyond it, the principal with the most loses one. */
    int PINNED_VIEWS_MAX = 1_024;

    /** A view stays pinned for this long after the last page that was read from it. */
    long PINNED_VIEW_MILLIS_MAX = 60_000;
}
