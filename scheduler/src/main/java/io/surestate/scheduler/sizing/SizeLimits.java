package io.surestate.scheduler.sizing;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;

/** What sizing needs to know of the cluster. */
public interface SizeLimits {
    /** Returns whether the job could run within the limits of its classes if the cluster were empty. */
    boolean fits(Job job);

    /** Returns the most memory that one task of the job can get, by the nodes and the tenant's quota. */
    long memoryCeiling(Job job);

    /** Returns the memory of the smallest device of a kind, or 0 if it is unknown. */
    long deviceMemoryBytes(DeviceKind kind);
}
