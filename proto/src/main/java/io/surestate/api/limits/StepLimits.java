package io.surestate.api.limits;

/** Limits on the records of a job's steps. The number of steps itself has none. */
public interface StepLimits {
    /** Records that a task reports, and that history keeps of it. */
    int RECORDS_MAX = 64;

    /** So many of those are for the first steps that did not complete. */
    int FAILED_RECORDS_MAX = 16;

    /** Running steps that an agent follows for one task. */
    int RUNNING_MAX = 4_096;

    int NAME_BYTES_MAX = 64;

    int NODES_BYTES_MAX = 128;

    /** The records of one task, as encoded. */
    int RECORDS_BYTES_MAX = 20 << 10;

    /** The records of all tasks in one heartbeat or status report. */
    int MESSAGE_BYTES_MAX = 1 << 20;
}
