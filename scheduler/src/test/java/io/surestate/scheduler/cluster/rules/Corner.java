package io.surestate.scheduler.cluster.rules;

/** The situations in which a rule cannot hold. The manual names each, and a run counts how often each excused a violation. */
enum Corner {
    /** A gang that is restarting or nominated cannot be preempted until it runs. */
    BORROWER_DOES_NOT_RUN_YET,
    /** The groups of a job are placed one after another, so one can take the only room of another. See {@link Trial#hasDeadEnd}. */
    GROUPS_NEED_EXACT_COMBINATION,
    /** The packing policy learns from all jobs, so another part can change which of its own nodes a job gets. */
    PACKING_LEARNS_FROM_ALL_PARTS
}
