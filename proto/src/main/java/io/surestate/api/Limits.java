package io.surestate.api;

/** All limits that a user or a peer can reach. Each name ends with its unit. */
public final class Limits {
    /** One manifest or configuration file. */
    public static final int MANIFEST_BYTES_MAX = 1 << 20;
    /** Nesting of a manifest. */
    public static final int MANIFEST_DEPTH_MAX = 32;
    /** One gRPC message between clients, agents and servers, and one Raft message between servers. */
    public static final int MESSAGE_BYTES_MAX = 16 << 20;
    /** One client command, encoded. */
    public static final int COMMAND_BYTES_MAX = 8 << 20;
    /** Commands that share one log entry. */
    public static final int ENTRY_COMMANDS_MAX = 256;
    /** Bytes after which a log entry takes no further command. */
    public static final int ENTRY_BYTES_MAX = 3 << 20;
    /** Bytes of commands accepted by one server and not yet answered. */
    public static final long PENDING_BYTES_MAX = 64L << 20;
    /** Commands accepted by one server and not yet answered. */
    public static final int PENDING_COMMANDS_MAX = 20_000;

    public static final int NAME_CHARS_MAX = 253;
    public static final int LABEL_CHARS_MAX = 63;
    public static final int LABELS_PER_JOB_MAX = 64;
    public static final int REQUEST_ID_CHARS_MAX = 64;
    public static final int REASON_CHARS_MAX = 1_024;

    public static final int GROUPS_PER_JOB_MAX = 1_000;
    public static final int TASKS_PER_GROUP_MAX = 10_000;
    /** Spares of a group, of each slice where it is cut. */
    public static final int SPARES_PER_GROUP_MAX = 1_000;

    public static final int TASKS_PER_JOB_MAX = 10_000;
    public static final int COMMAND_ARGUMENTS_MAX = 1_024;
    public static final int COMMAND_CHARS_MAX = 128 << 10;
    public static final int ENV_PER_GROUP_MAX = 1_024;
    public static final int ENV_CHARS_MAX = 256 << 10;
    public static final int MOUNTS_PER_GROUP_MAX = 64;
    public static final int PRIORITY_ABSOLUTE_MAX = 1_000;
    public static final int ATTEMPTS_MAX = 1_000;
    public static final long BACKOFF_MILLIS_MAX = 600_000;
    public static final long CHECKPOINT_INTERVAL_MILLIS_MIN = 100;
    public static final long CHECKPOINT_INTERVAL_MILLIS_MAX = 7L * 24 * 3_600_000;
    public static final long CHECKPOINT_GRACE_MILLIS_MIN = 1_000;
    public static final long CHECKPOINT_GRACE_MILLIS_MAX = 600_000;
    public static final long CHECKPOINT_GRACE_MILLIS_DEFAULT = 30_000;
    public static final long CPU_MILLICORES_MAX = 1_024_000;
    public static final long MEMORY_BYTES_MAX = 1L << 50;
    public static final int DEVICES_PER_TASK_MAX = 1_024;
    public static final long KEEP_ROOM_AFTER_MILLIS_DEFAULT = 300_000;
    public static final long KEEP_ROOM_AFTER_MILLIS_MIN = 1_000;
    public static final long KEEP_ROOM_AFTER_MILLIS_MAX = 30L * 24 * 3_600_000;
    public static final long HOLD_DOWN_MILLIS_DEFAULT = 3_600_000;
    public static final long HOLD_DOWN_MILLIS_MIN = 1_000;
    public static final long HOLD_DOWN_MILLIS_MAX = 24L * 3_600_000;
    /** How long a device must stay healthy before its earlier faults are forgotten. */
    public static final long DEVICE_FALLS_REMEMBERED_MILLIS = 24L * 3_600_000;

    public static final int ACCELERATOR_MODELS_MAX = 64;
    public static final int PRECISIONS_PER_MODEL_MAX = 16;
    public static final int CLASSES_PER_MODEL_MAX = 16;
    public static final long UNITS_PER_DEVICE_MAX = 1L << 40;
    /** Cluster-wide consumable resources, such as licences. */
    public static final int CLUSTER_COUNTABLES_MAX = 256;
    /** Of one rule of placement. */
    public static final int RULE_WEIGHT_MAX = 100;
    /** Rules of one type of job that the cluster's record keeps. */
    public static final int RULES_PER_TYPE_MAX = 32;
    /** Attempts that node losses may cost one job before it fails. */
    public static final int NODE_LOSSES_MAX = 1_000;

    /** Nodes on which a job failed that are remembered. */
    public static final int FAILED_NODES_MAX = 16;

    /** How long after its backoff a retry waits for nodes other than those that seem to be at fault. */
    public static final long OTHER_NODES_WAIT_MILLIS_MAX = 15 * 60_000;

    /** Different jobs or users that must fail at start on a node, in a row, for it to get a condition. */
    public static final int START_FAILURES_MIN = 3;

    /** A task that ends this soon after its start has not started well. */
    public static final long START_MILLIS = 10_000;

    /** How long a node's failures at start count after the last. */
    public static final long START_FAILURES_REMEMBERED_MILLIS = 60 * 60_000;
    /** Attempts that failures with ignored exit codes may cost one job before it fails. */
    public static final int IGNORED_FAILURES_MAX = 1_000;
    /** Events of one job; checkpoint events are dropped first. */
    public static final int JOB_EVENTS_MAX = 10_000;

    public static final int LIVE_JOBS_MAX = 200_000;

    public static final int ARRAY_ELEMENTS_MAX = 100_000;
    public static final int ARRAY_INDEX_MAX = 4_000_000;

    /** Elements of one array that are live jobs; one command may cancel them all. */
    public static final int ARRAY_ACTIVE_MAX = 10_000;

    /** Of a set of indices as submitted. */
    public static final int ARRAY_INDICES_CHARS_MAX = 16_384;

    public static final int DEPENDENCIES_MAX = 256;
    public static final int ANNOTATION_CHARS_MAX = 16_384;
    public static final int SELECTOR_CONDITIONS_MAX = 32;
    public static final int SELECTOR_CHARS_MAX = 16_384;
    public static final long TIME_LIMIT_MILLIS_MAX = 3_650 * 86_400_000L;

    public static final int LIVE_TASKS_MAX = 1_000_000;
    /** Live allocations, of tasks and named. */
    public static final int LIVE_ALLOCATIONS_MAX = 1_000_000;

    public static final int NODES_MAX = 20_000;
    public static final int PLACEMENTS_PER_PLAN_MAX = 10_000;
    public static final int CORES_PER_NODE_MAX = 4_096;
    public static final int DEVICES_PER_NODE_MAX = 1_024;
    public static final int REPORTS_PER_MESSAGE_MAX = 10_000;

    public static final long REQUEST_TTL_MILLIS_DEFAULT = 600_000;
    public static final long REQUEST_TTL_MILLIS_MAX = 7L * 24 * 3_600_000;
    /** Outcomes kept for one tenant and principal. */
    public static final int REQUESTS_PER_PRINCIPAL_MAX = 100_000;

    /** Ids of acknowledged and sealed requests that are remembered for one tenant and principal. */
    public static final int USED_IDS_PER_PRINCIPAL_MAX = 1_000_000;
    /** Request ids that one message acknowledges. */
    public static final int ACKNOWLEDGED_PER_MESSAGE_MAX = 1_000;

    public static final long HOLD_TTL_MILLIS_MIN = 1_000;
    public static final long HOLD_TTL_MILLIS_MAX = 7L * 24 * 3_600_000;
    /** How long an ended hold can still be asked about, in cluster time. */
    public static final long HOLD_REMEMBERED_MILLIS = 3_600_000;
    /** Holds of one tenant. */
    public static final int HOLDS_PER_TENANT_MAX = 10_000;

    public static final long DRAIN_DEADLINE_MILLIS_MIN = 1_000;
    public static final long DRAIN_DEADLINE_MILLIS_MAX = 30L * 24 * 3_600_000;
    /** Owners listed as blocking a drain. */
    public static final int DRAIN_WAITS_SHOWN = 100;
    /** Gangs and names that one Tick stops on drained nodes. */
    public static final int DRAINED_PER_TICK_MAX = 100;

    public static final long FREEZE_MILLIS_MIN = 1_000;
    public static final long FREEZE_MILLIS_MAX = 24L * 3_600_000;
    /** Bandwidth of a link, bytes of a storage, a consumable resource, or a share of them: exact also where numbers are doubles. */
    public static final long NAMED_AMOUNT_MAX = 1L << 53;
    /** Names of consumable resources that a task may ask for, and models that a device request may list. */
    public static final int ALTERNATIVES_MAX = 64;

    public static final long HISTORY_AGE_MILLIS_MIN = 3_600_000;
    public static final long HISTORY_AGE_MILLIS_MAX = 100L * 365 * 24 * 3_600_000;
    public static final long HISTORY_BYTES_MIN = 1 << 20;
    /** Of new clusters: the database, its older files and two snapshots fit on a disk of 20 GB. */
    public static final long HISTORY_BYTES_DEFAULT = 4L << 30;
    /** Keys of history that one command deletes. */
    public static final int HISTORY_ROWS_DELETED_MAX = 10_000;

    public static final int OUTCOME_BYTES_MAX = 64 << 10;
    /** Holds ended, and outcomes and holds forgotten, by one Tick; of each so many. */
    public static final int EXPIRIES_PER_TICK_MAX = 1_000;

    public static final long LEASE_MILLIS_MIN = 2_000;
    public static final long LEASE_MILLIS_MAX = 3_600_000;
    public static final long LEASE_MILLIS_DEFAULT = 20_000;
    public static final long LEASE_MARGIN_MILLIS_DEFAULT = 2_000;
    public static final long HEARTBEAT_MILLIS_DEFAULT = 1_000;
    /** Heartbeats that may be missing before a node is suspected. */
    public static final int HEARTBEATS_MISSED_MAX = 3;
    /** Between the stop signal and the kill. */
    public static final long STOP_GRACE_MILLIS = 5_000;
    /** The same for jobs of sbatch: the default of Slurm's KillWait. */
    public static final long STOP_GRACE_MILLIS_SBATCH = 30_000;

    public static final long STOP_GRACE_MILLIS_MIN = 1_000;
    public static final long STOP_GRACE_MILLIS_MAX = 3_600_000;

    public static final int PAGE_SIZE_DEFAULT = 500;
    public static final int PAGE_SIZE_MAX = 5_000;
    /** Bytes after which a page takes no further item: with the last one it stays below the 4 MiB that gRPC clients take by default. */
    public static final int PAGE_BYTES_MAX = 2 << 20;
    /** Views that lists may be pinned to. */
    public static final int PINNED_VIEWS_MAX = 64;

    public static final long PINNED_VIEW_MILLIS_MAX = 60_000;
    /** Revisions whose digests are kept. */
    public static final int DIGESTS_KEPT = 4_096;
    /** Revisions of changes kept for watchers. */
    public static final int WATCH_REVISIONS_KEPT = 8_192;

    /** Changes in those revisions; a watch beyond either bound is compacted. */
    public static final int WATCH_CHANGES_KEPT = 200_000;

    public static final int WATCHERS_MAX = 2_000;

    /** Stored tokens and revocations; their list fits one message. */
    public static final int TOKENS_MAX = 5_000;
    /** Beyond {@link #TOKENS_MAX}, so that a full table does not prevent a revocation. */
    public static final int REVOCATIONS_RESERVED = 1_000;

    public static final long TOKEN_TTL_MILLIS_MIN = 1_000;
    public static final long TOKEN_TTL_MILLIS_DEFAULT = 90L * 24 * 3_600_000;
    public static final long TOKEN_TTL_MILLIS_MAX = 3_650L * 24 * 3_600_000;

    /** Events in one message of a watch; a message is also closed when it passes {@link #WATCH_MESSAGE_BYTES_MAX}. */
    public static final int WATCH_EVENTS_PER_MESSAGE_MAX = 1_000;

    /** A watcher that stops reading leaves one message in the server's buffers. */
    public static final int WATCH_MESSAGE_BYTES_MAX = 256 << 10;
    /** Interval of progress notifications on an idle watch. */
    public static final long WATCH_MARK_MILLIS = 5_000;
    /** Delay of the progress notification after revisions without matching events. */
    public static final long WATCH_PROGRESS_MILLIS = 1_000;
    /** A watcher that is about to be compacted is disconnected after reading nothing for this long. */
    public static final long WATCH_STALL_MILLIS_MAX = 1_000;

    public static final int OUTPUT_CHUNK_BYTES_MAX = 64 << 10;
    /** One rotated part of one output of one attempt; two parts are kept. */
    public static final long OUTPUT_FILE_BYTES_MAX = 16L << 20;

    /** Attempts that the client makes for one call within its deadline. */
    public static final int CALL_ATTEMPTS_MAX = 250;

    public static final long CALL_BACKOFF_MILLIS_MIN = 20;
    public static final long CALL_BACKOFF_MILLIS_MAX = 500;
    /** Request ids that the client collects before it acknowledges their outcomes. */
    public static final int ACKNOWLEDGED_TOGETHER = 64;
    /** Messages of a watch that the client takes in before they are dealt with. */
    public static final int WATCH_MESSAGES_AHEAD_MAX = 4;
    /** A watch that is silent for so long is given up for another server; there is a mark every {@link #WATCH_MARK_MILLIS}. */
    public static final long WATCH_SILENCE_MILLIS_MAX = 3 * WATCH_MARK_MILLIS;
    /** How long a watch reconnects before it reports the outage. It keeps trying afterwards. */
    public static final long WATCH_PATIENCE_MILLIS = 2_000;
    /** Leader hints that the client follows in a row without waiting. */
    public static final int LEADER_HINTS_FOLLOWED_MAX = 3;

    /** Agent: from the hello to the welcome, before another server is tried. */
    public static final long HELLO_MILLIS_MAX = 10_000;
    /** Agent: heartbeats in a row that may stay unanswered before the stream is given up. */
    public static final int HEARTBEATS_UNANSWERED_MAX = 5;

    public static final long AGENT_RECONNECT_MILLIS_MIN = 100;
    public static final long AGENT_RECONNECT_MILLIS_MAX = 3_000;
    /** Leader: before an agent is sent again what its node should run, while the ledger does not show it; doubles each time. */
    public static final long DESIRED_RESEND_MILLIS_MIN = 5_000;

    public static final long DESIRED_RESEND_MILLIS_MAX = 60_000;
    /** Leader: how long a refused agent stays listed after its last attempt. */
    public static final long REFUSED_AGENT_MILLIS_MAX = 60_000;
    /** Leader: refused agents listed at one time. */
    public static final int REFUSED_AGENTS_MAX = 1_000;
    /** Agent: before a report that was not acknowledged is sent again. */
    public static final long REPORT_RESEND_MILLIS = 5_000;
    /** Streams of task output that one agent serves at one time. */
    public static final int OUTPUT_STREAMS_MAX = 64;
    /** Commands that one agent runs within tasks at one time. */
    public static final int EXECS_PER_NODE_MAX = 16;
    /** Bytes of input or output of such a command in one message. */
    public static final int EXEC_CHUNK_BYTES_MAX = 64 << 10;

    public static final int TERMINAL_SIDE_MAX = 10_000;
    /** Ended attempts whose logs and files an agent keeps, however small; bounds its memory. */
    public static final int ENDED_TASKS_KEPT = 20_000;
    /** Archives that an agent sends at one time. */
    public static final int FETCHES_PER_NODE_MAX = 8;
    /** Entries of one checkpoint folder that an agent looks at. */
    public static final int CHECKPOINT_ENTRIES_MAX = 10_000;
    /** Tasks that one node knows at one time, ended ones that the ledger still lists included. */
    public static final int TASKS_PER_NODE_MAX = 10_000;
    /** Commands, environments and gangs in one desired state; further tasks get theirs once these have started. */
    public static final int LAUNCH_BYTES_MAX = 2 << 20;

    /** Tasks in one desired state or hello: {@link #TASKS_PER_NODE_MAX} each that run, are to start and are to stop. */
    public static final int LISTED_TASKS_MAX = 3 * TASKS_PER_NODE_MAX;

    /** Nodes that one agent process simulates. */
    public static final int FAKE_NODES_MAX = NODES_MAX;
    /** Tenants that are created. */
    public static final int TENANTS_MAX = 1_000;
    /** Levels of the tenant tree. */
    public static final int TENANT_DEPTH_MAX = 8;
    /** Kinds and classes of devices in one quota. */
    public static final int QUOTA_DEVICES_MAX = 16;
    /** Tenants whose past usage the leader remembers. */
    public static final int RECENT_TENANTS_MAX = 10_000;
    /** Advance reservations. */
    public static final int RESERVATIONS_MAX = 256;
    /** All advance reservations together, as encoded. */
    public static final int RESERVATIONS_BYTES_MAX = 2 << 20;
    /** Tenants of one advance reservation. */
    public static final int RESERVATION_TENANTS_MAX = 64;
    /** Queued jobs that a forecast simulates and that {@code ssctl queue} lists. */
    public static final int FORECAST_JOBS_MAX = 500;
    /** Finished jobs from which a new leader learns run times and past usage. */
    public static final int LEARNED_JOBS_MAX = 20_000;

    /** Kinds of jobs whose run times a scheduling queue remembers. */
    public static final int RUN_KINDS_MAX = 100_000;
    /** Simulation: bytes of one trace, unpacked. */
    public static final long TRACE_BYTES_MAX = 2L << 30;
    /** Simulation: characters of one line of a trace. */
    public static final int TRACE_LINE_CHARS_MAX = 64 << 10;
    /** Simulation: jobs of one trace. */
    public static final int TRACE_JOBS_MAX = 10_000_000;

    /** One file that describes hardware. */
    public static final int HARDWARE_FILE_BYTES_MAX = 16 << 20;
    /** One line of such a file, where it has lines. */
    public static final int HARDWARE_LINE_CHARS_MAX = 64 << 10;
    /** Elements of such a file, and how deep they nest, where it is XML. */
    public static final int HARDWARE_ELEMENTS_MAX = 500_000;

    public static final int HARDWARE_DEPTH_MAX = 64;
    /** Files that one hardware file includes, directly or not. */
    public static final int HARDWARE_INCLUDES_MAX = 1024;

    /** Kinds of caches of a node's processors. */
    public static final int CACHES_PER_NODE_MAX = 32;
    /** Conditions that an agent reports at one time. */
    public static final int CONDITIONS_PER_NODE_MAX = 32;
    /** What a condition says. */
    public static final int CONDITION_REASON_CHARS_MAX = 256;
    /** What the leader's means and greatest values of readings cover. */
    public static final long TELEMETRY_WINDOW_MILLIS = 60_000;
    /** Plug-ins of one agent. */
    public static final int PLUGINS_MAX = 16;
    /** Agent: interval between device polls. */
    public static final long DEVICE_LOOK_MILLIS = 5_000;
    /** Agent: delay before it registers again after a hardware change; doubles while changes continue. */
    public static final long HELLO_AGAIN_MILLIS_MIN = 5_000;

    public static final long HELLO_AGAIN_MILLIS_MAX = 300_000;

    /** Keepalive interval of a connection with an open call; servers allow no less than half of it. */
    public static final long KEEP_ALIVE_SECONDS = 10;

    /** Keepalive timeout, after which the connection is closed. */
    public static final long KEEP_ALIVE_ANSWER_SECONDS_MAX = 5;

    private Limits() {}
}
