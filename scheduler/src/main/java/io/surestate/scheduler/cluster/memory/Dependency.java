package io.surestate.scheduler.cluster.memory;

/** What a remembered result depends on. Each includes all before it, so the later ones are voided more often. */
public enum Dependency {
    /** The nodes as they would be if all were empty and ready. */
    HARDWARE,
    /** Which nodes and devices are in service, and the site's policy and settings. */
    INVENTORY,
    /** What stays taken once all jobs have ended. */
    SERVICES,
    /** Anything after which a job that did not fit might fit. */
    RELEASES,
    /** What is allocated, or placed by the present pass. */
    STARTS,
    /** What the last pass has reserved for blocked jobs. */
    RESERVATIONS,
    /** Which jobs wait. */
    QUEUE
}
