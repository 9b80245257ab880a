package io.surestate.slurm.options;

/**
 * Names an option that several commands declare, each with its own letter and variable, and that one piece of code reads for all of
 * them. For example, {@link #NOHEADER} is {@code -h} in squeue and {@code -n} in sacct.
 */
public enum SharedOption implements OptionKey {
    ACCOUNT,
    ARRAY,
    FORMAT,
    FORMAT_BY_NAME,
    ITERATE,
    JSON,
    LONG,
    ME,
    NAME,
    NOCONVERT,
    NODELIST,
    NOHEADER,
    PARSABLE,
    PARSABLE2,
    PARTITION,
    QOS,
    STATE,
    USER,
    VERBOSE
}
