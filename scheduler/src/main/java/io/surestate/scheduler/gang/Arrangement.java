package io.surestate.scheduler.gang;

/** The default affinity between the tasks of a group without topology constraints. */
public enum Arrangement {
    /** The tasks communicate, and are packed into as few and as small domains as possible. */
    NEAR,
    /** The tasks are spread over as many failure domains as possible. */
    APART,
    /** The policy places each task independently. */
    ANY
}
