package io.surestate.api.limits;

/** Limits of job classes. */
public interface JobClassLimits {
    int CLASSES_MAX = 500;
    /** Entries of one list, such as the users or the nodes of a class. */
    int ENTRIES_MAX = 10_000;

    int PRIORITY_ABSOLUTE_MAX = 1_000_000;
    /** Partitions that one job lists. */
    int ALTERNATIVES_MAX = 16;
}
