package io.surestate.scheduler.cluster.rules;

/** The situations in which a rule does not hold by design. The manual names each, and a run fails if one excuses too many clusters. */
enum Corner {
    /** Tasks that are restarting or nominated cannot be preempted until they run. */
    BORROWER_DOES_NOT_RUN_YET(2, "is not preempted until it runs"),

    /** The groups of a job are placed one after another, so one can take the only room of another. See {@link Trial#hasDeadEnd}. */
    GROUPS_NEED_EXACT_COMBINATION(10, "are placed one after another"),

    /** A gang that waits before it grows keeps gangs of at most its priority from growing there. */
    DELAYED_GROWTH_KEEPS_ITS_TURN(1, "delayed growth keeps its turn"),

    /** Free nodes would not give a job an IMEX channel, so others may take them. */
    WAIT_FOR_CHANNEL_KEEPS_NO_NODE(2, "waits for an IMEX channel keeps no node"),
    /** A gang that is kept close tries the copies of its data sets in one outer domain at a time. */
    COPIES_IN_SEVERAL_OUTER_DOMAINS(1, "seeks copies of its data sets in one outer domain"),
    /** A gang that exceeds the maximum of one device model is tried on fewer nodes of that model, but not on each mix of models. */
    MAXIMUM_NEEDS_MIX_OF_MODELS(2, "not every mix of models is tried"),

    /** Each pass orders the tenants and reserves anew. Single jobs must fare as the elements do if their passes end at the same jobs. */
    ELEMENTS_START_IN_SEVERAL_PASSES(5, "start over several passes"),

    /** A job that can preempt as a borrower does not stop its tenant's jobs until it is within an exceeded guarantee. */
    BORROWER_STAYS_BORROWER(1, "can preempt as a borrower stays one"),

    /** A pass sees what time alone has changed, such as shares, and an event in another part can bring it forward by seconds. */
    PARTS_SHARE_PASSES(2, "bring a pass forward"),

    /** Elastic groups get their further tasks in the order in which the job lists them. */
    FIRST_ELASTIC_GROUP_GETS_MOST(1, "grow in the order of the job file"),

    /** In a job whose type does not keep it close, only the groups that ask to be close count towards its domains. */
    ONLY_CLOSE_GROUPS_WAIT_FOR_DOMAIN(1, "only the groups that must be close"),

    /** A gang that gives up nodes in order to move preempts nothing. */
    MOVES_PREEMPT_NOTHING(2, "that moves preempts nothing"),

    /** A slice that has lost tasks has the first claim on its gang's quota, so no further slice joins on that. */
    BROKEN_SLICE_KEEPS_QUOTA(1, "broken slice keeps its quota"),

    /** Packing looks at whole racks, so another part there can change which of its own nodes a job gets. */
    PARTS_SHARE_RACK(5, "that shares a rack");

    /** A short run may have so many further clusters in a corner by chance. */
    private static final int SLACK = 2;

    /** Holds the words by which the manual names it. */
    final String words;

    private final int perThousand;

    Corner(int perThousand, String words) {
        this.perThousand = perThousand;
        this.words = words;
    }

    /** Returns how many of these random clusters it may excuse. */
    long ceiling(int clusters) {
        return SLACK + (long) perThousand * clusters / 1_000;
    }
}
