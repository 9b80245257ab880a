package io.surestate.server.datadir;

/** How an empty data directory is treated. */
public enum FirstStart {
    /** Refuse to start: the directory should have data. */
    REFUSED,
    /** Bootstrap a new cluster. */
    BOOTSTRAP,
    /** Wait to be added to a running cluster. */
    JOIN
}
