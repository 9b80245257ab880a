package io.surestate.slurm.options;

/** Says what an option means in a heterogeneous job or step. */
public enum ComponentRule {
    /** Each component has its own value, or none. This is the default. */
    SEPARATE,
    /** A component takes the value of the first component unless it has its own. */
    INHERITED,
    /** The value of the first component holds for all. Another value is ignored with a warning. */
    COMMON,
    /** The option is {@link #COMMON} in a job, and {@link #INHERITED} in a step. */
    COMMON_IN_JOB,
    /** The option is refused if there are several components. */
    FORBIDDEN
}
