package io.surestate.api.limits;

/** Limits of an agent: its stream, its tasks and their output. */
public interface AgentLimits {
    int REPORTS_PER_MESSAGE_MAX = 10_000;

    int OUTPUT_CHUNK_BYTES_MAX = 64 << 10;

    /** One rotated part of one output of one attempt; two parts are kept. */
    long OUTPUT_FILE_BYTES_MAX = 16L << 20;

    /** A job keeps so much of the output of an attempt's first failed task. */
    int OUTPUT_TAIL_BYTES_MAX = 4 << 10;

    /** The copies of one node's logs take so much of the shared storage. */
    long LOG_COPY_BYTES_MAX = 1L << 30;

    /** The copy of a log has so many of the newest parts of each stream, so that it fits by itself. */
    int LOG_COPY_PARTS_MAX = 30;

    /** The logs of running tasks are copied this often. */
    long LOG_COPY_MILLIS = 5_000;

    /** A node has so many copies of logs on the shared storage, and as many may wait to be made. */
    int LOG_COPIES_MAX = 256;

    /** One report or hello has the ends of so many outputs. */
    int OUTPUT_TAILS_PER_MESSAGE_MAX = 512;

    /** An attached task waits so long for a reader that does not acknowledge, and then runs on. */
    int READER_SILENCE_SECONDS_MAX = 300;

    /** Agent: from the hello to the welcome, before another server is tried. */
    long HELLO_MILLIS_MAX = 10_000;

    /** Agent: heartbeats in a row that may stay unanswered before the stream is given up. */
    int HEARTBEATS_UNANSWERED_MAX = 5;

    /** Agent: the factor by which these two timeouts can grow while the leader answers slowly. */
    int TIMEOUT_STRETCH_MAX = 3;

    long AGENT_RECONNECT_MILLIS_MIN = 100;

    long AGENT_RECONNECT_MILLIS_MAX = 3_000;

    /** Leader: before an agent is sent again what its node should run, while the ledger does not show it; doubles each time. */
    long DESIRED_RESEND_MILLIS_MIN = 5_000;

    long DESIRED_RESEND_MILLIS_MAX = 60_000;

    /** Agent: before a report that was not acknowledged is sent again. */
    long REPORT_RESEND_MILLIS = 5_000;

    /** Streams of task output that one agent serves at one time. */
    int OUTPUT_STREAMS_MAX = 64;

    /** Commands that one agent runs within tasks at one time. */
    int EXECS_PER_NODE_MAX = 16;

    /** The steps of a task may have as many commands of each kind, and so many more for each of its cores. */
    int STEP_EXECS_PER_CORE_MAX = 2;

    /** Images that the steps of one task get from the agent. */
    int STEP_IMAGES_PER_TASK_MAX = 32;

    /** Connections that one agent forwards to ports of its tasks at one time. */
    int FORWARDS_PER_NODE_MAX = 64;

    /** Bytes of input or output of such a command in one message. */
    int EXEC_CHUNK_BYTES_MAX = 64 << 10;

    int TERMINAL_SIDE_MAX = 10_000;

    /** A stream keeps so many files of output while a reader is attached, and when its start is deleted for lack of space. */
    int OUTPUT_FILES_KEPT = 8;

    /** Archives that an agent sends at one time. */
    int FETCHES_PER_NODE_MAX = 8;

    /** Entries of one checkpoint directory that an agent looks at. */
    int CHECKPOINT_ENTRIES_MAX = 10_000;

    /** An agent reports so many of a task's checkpoint steps, the newest. The state machine depends on this number. */
    int KEPT_STEPS_MAX = 16;

    /** Tasks that one node knows at one time, ended ones that the ledger still lists included. */
    int TASKS_PER_NODE_MAX = 10_000;

    /** Commands, environments and gangs in one desired state; further tasks get theirs once these have started. */
    int LAUNCH_BYTES_MAX = 2 << 20;

    /** Tasks in one desired state or hello: {@link #TASKS_PER_NODE_MAX} each that run, are to start and are to stop. */
    int LISTED_TASKS_MAX = 3 * TASKS_PER_NODE_MAX;

    /** Cached images, pulls or resolved tags in one message. */
    int IMAGES_PER_MESSAGE_MAX = 256;

    /** Nodes that one agent process simulates. */
    int FAKE_NODES_MAX = NodeLimits.NODES_MAX;

    /** Plug-ins of one agent. */
    int PLUGINS_MAX = 16;

    /** Agent: interval between samples of what its tasks use. */
    long USAGE_SAMPLE_MILLIS = 5_000;

    /** An older sample of a task's use says nothing about the present. */
    long USAGE_AGE_MILLIS_MAX = 30_000;

    /** A device that works less than this, in thousandths of the time, is idle. */
    int IDLE_BELOW_MILLI = 20;

    /** Agent: interval between device polls. */
    long DEVICE_LOOK_MILLIS = 5_000;

    /** Agent: delay before it registers again after a hardware change; doubles while changes continue. */
    long HELLO_AGAIN_MILLIS_MIN = 5_000;

    long HELLO_AGAIN_MILLIS_MAX = 300_000;

    /** Returns how many streams an agent serves under one of these limits. The leader gives those beyond it only to principals that have few. */
    static int withReserve(int limit) {
        return limit + Math.max(2, limit / 8);
    }

    /** The peer lists in one desired state. */
    int PEER_LIST_BYTES_MAX = 4 << 20;
}
