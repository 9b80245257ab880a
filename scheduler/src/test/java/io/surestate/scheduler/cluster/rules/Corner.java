package io.surestate.scheduler.cluster.rules;

/** The situations in which a rule cannot hold. The manual names each, and a run counts how often each excused a violation. */
enum Corner {
    /** A gang that is restarting or nominated cannot be preempted until it runs. */
    BORROWER_DOES_NOT_RUN_YET,
    /** The groups of a job are placed one after another, so one can take the only room of another. See {@link Trial#hasDeadEnd}. */
    GROUPS_NEED_EXACT_COMBINATION,
    /** A gang that waits before it grows keeps gangs of at most its priority from growing there. */
    DELAYED_GROWTH_KEEPS_ITS_TURN,

    /** A gang that exceeds the maximum of one device model is tried without that model, but not on each mix of models. */
    MAXIMUM_NEEDS_MIX_OF_MODELS,

    /** A gang that gives up nodes in order to move preempts nothing. */
    MOVES_PREEMPT_NOTHING,

    /** A slice that has lost tasks has the first claim on its gang's quota, so no further slice joins on that. */
    BROKEN_SLICE_KEEPS_QUOTA,

    /** Packing learns from all jobs and looks at whole racks, so another part can change which of its own nodes a job gets. */
    PACKING_LEARNS_FROM_ALL_PARTS
}
