package io.surestate.api.limits;

/** Limits of jobs and their tasks. */
public interface JobLimits {
    /** Webhooks of one job. */
    int NOTIFICATIONS_MAX = 4;

    int LABELS_PER_JOB_MAX = 64;

    int GROUPS_PER_JOB_MAX = 1_000;

    int TASKS_PER_GROUP_MAX = 10_000;

    /** Spares of a group, of each slice where it is cut. */
    int SPARES_PER_GROUP_MAX = 1_000;

    int TASKS_PER_JOB_MAX = 10_000;

    int COMMAND_ARGUMENTS_MAX = 1_024;

    int COMMAND_CHARS_MAX = 128 << 10;

    int ENV_PER_GROUP_MAX = 1_024;

    int ENV_CHARS_MAX = 256 << 10;

    int MOUNTS_PER_GROUP_MAX = 64;

    int INIT_CONTAINERS_MAX = 16;

    /** Named ports of one job. */
    int PORTS_MAX = 256;

    /** Registry credentials of one group. */
    int PULL_SECRETS_MAX = 8;

    int PRIORITY_ABSOLUTE_MAX = 1_000;

    int ATTEMPTS_MAX = 1_000;

    long BACKOFF_MILLIS_MAX = 600_000;

    long CHECKPOINT_INTERVAL_MILLIS_MIN = 100;

    long CHECKPOINT_INTERVAL_MILLIS_MAX = 7L * 24 * 3_600_000;

    long CHECKPOINT_GRACE_MILLIS_MIN = 1_000;

    long CHECKPOINT_GRACE_MILLIS_MAX = 600_000;

    long CHECKPOINT_GRACE_MILLIS_DEFAULT = CHECKPOINT_GRACE_MILLIS_MAX;

    long CPU_MILLICORES_MAX = 1_024_000;

    long MEMORY_BYTES_MAX = 1L << 50;

    int DEVICES_PER_TASK_MAX = 1_024;

    /** Attempts that node losses may cost one job before it fails. */
    int NODE_LOSSES_MAX = 1_000;

    /** How often the tasks of one job may restart alone before it fails. */
    int TASK_RESTARTS_MAX = 100_000;

    /** The vendors of one group. */
    int VENDORS_MAX = 8;

    /** The attempts in a row that an independent task has if its job has no retries. */
    int TASK_ATTEMPTS_DEFAULT = 8;

    /** An independent task that has run for this long begins anew with its backoff and its retries. */
    long TASK_STABLE_MILLIS = 60_000;

    /** Nodes on which a job failed that are remembered. */
    int FAILED_NODES_MAX = 16;

    /** How long after its backoff a retry waits for nodes other than those that seem to be at fault. */
    long OTHER_NODES_WAIT_MILLIS_MAX = 15 * 60_000;

    /** How long a gang that restarts in place idles its nodes while it waits for replacements. */
    long REPLACEMENT_WAIT_MILLIS_MAX = 60_000;

    /** A gang that could restart on its suspect nodes waits only until the scheduler has looked for free ones. */
    long SUSPECT_WAIT_MILLIS = 3_000;

    /** A running slice of an elastic gang waits this long for a lost task to be replaced in its domain. */
    long BROKEN_SLICE_WAIT_MILLIS = 10_000;

    /** An elastic gang may take this long to fail from the loss of preempted tasks, since collectives have long timeouts. */
    long FAILURE_AFTER_PREEMPTION_MILLIS_MAX = 60 * 60_000;

    /** The longest backoff through which a gang keeps its allocations. */
    long IN_PLACE_BACKOFF_MILLIS_MAX = 10_000;

    /** Attempts that ignored exit codes and failed prologs may cost one job before it fails. */
    int IGNORED_FAILURES_MAX = 1_000;

    /** How often one job may be requeued on request. */
    int REQUEUES_MAX = 1_000;

    /** Signals that a task keeps for its agent. One that is out of reach for longer misses the oldest. */
    int SIGNALS_KEPT_MAX = 8;

    /** Events of one job; checkpoint events are dropped first. */
    int JOB_EVENTS_MAX = 10_000;

    int LIVE_JOBS_MAX = 200_000;

    int ARRAY_ELEMENTS_MAX = 100_000;

    int ARRAY_INDEX_MAX = 4_000_000;

    /** Elements of one array that are live jobs; one command may cancel them all. */
    int ARRAY_ACTIVE_MAX = 10_000;

    /** Of a set of indices as submitted. */
    int ARRAY_INDICES_CHARS_MAX = 16_384;

    int DEPENDENCIES_MAX = 256;

    /** This bounds the live children of one job. One command cancels them all. */
    int CHILDREN_MAX = 1_000;

    int ANNOTATION_CHARS_MAX = 16_384;

    int SELECTOR_CONDITIONS_MAX = 32;

    int SELECTOR_CHARS_MAX = 16_384;

    long TIME_LIMIT_MILLIS_MAX = 3_650 * 86_400_000L;
    /** For this long after its placement, a job whose tasks have not all started does not reach its time limit. */
    long START_UP_MILLIS_MAX = 3_600_000;

    /** The same for a job with data sets, which its nodes may have to copy. */
    long COPY_MILLIS_MAX = 6 * START_UP_MILLIS_MAX;

    long TIME_LIMIT_MILLIS_MIN = 1_000;

    int LIVE_TASKS_MAX = 1_000_000;

    /** Between the stop signal and the kill. */
    long STOP_GRACE_MILLIS = 5_000;

    /** The same for jobs of sbatch: the default of Slurm's KillWait. */
    long STOP_GRACE_MILLIS_SBATCH = 30_000;

    long STOP_GRACE_MILLIS_MIN = 1_000;

    long STOP_GRACE_MILLIS_MAX = 3_600_000;

    /** The {@code maxStopGrace} of a tenant that has none. */
    long STOP_GRACE_LIMIT_MILLIS_DEFAULT = 120_000;

    /** Of {@code savesState.interval}. */
    long SAVE_INTERVAL_MILLIS_MIN = 1_000;

    long SAVE_INTERVAL_MILLIS_MAX = 7 * 86_400_000L;

    /** Waits for lost nodes that one run records. */
    int NODE_WAITS_MAX = 32;
}
