package io.surestate.scheduler.cluster.rules;

/** The situations in which a rule cannot hold. The manual names each, and a run counts how often each excused a violation. */
enum Corner {
    /** Tasks that are restarting or nominated cannot be preempted until they run. */
    BORROWER_DOES_NOT_RUN_YET,
    /** The groups of a job are placed one after another, so one can take the only room of another. See {@link Trial#hasDeadEnd}. */
    GROUPS_NEED_EXACT_COMBINATION,
    /** A gang that waits before it grows keeps gangs of at most its priority from growing there. */
    DELAYED_GROWTH_KEEPS_ITS_TURN,

    /** A gang that exceeds the maximum of one device model is tried on fewer nodes of that model, but not on each mix of models. */
    MAXIMUM_NEEDS_MIX_OF_MODELS,

    /** Each pass orders the tenants and reserves anew. Single jobs must fare as the elements do if their passes end at the same jobs. */
    ELEMENTS_START_IN_SEVERAL_PASSES,

    /** A job that can preempt as a borrower does not stop its tenant's jobs until it is within an exceeded guarantee. */
    BORROWER_STAYS_BORROWER,

    /** A pass sees what time alone has changed, such as shares, and an event in another part can bring it forward by seconds. */
    PARTS_SHARE_PASSES,

    /** Elastic groups get their further tasks in the order in which the job lists them. */
    FIRST_ELASTIC_GROUP_GETS_MOST,

    /** In a job whose type does not keep it close, only the groups that ask to be close count towards its domains. */
    ONLY_CLOSE_GROUPS_WAIT_FOR_DOMAIN,

    /** A gang that gives up nodes in order to move preempts nothing. */
    MOVES_PREEMPT_NOTHING,

    /** A slice that has lost tasks has the first claim on its gang's quota, so no further slice joins on that. */
    BROKEN_SLICE_KEEPS_QUOTA,

    /** Packing looks at whole racks, so another part there can change which of its own nodes a job gets. */
    PARTS_SHARE_RACK
}
