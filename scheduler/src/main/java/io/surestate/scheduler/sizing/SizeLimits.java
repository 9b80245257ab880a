package io.surestate.scheduler.sizing;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;

/** What sizing needs to know of the cluster. */
public interface SizeLimits {
    /** Whether the job could run if the cluster were empty. */
    boolean fits(Job job);

    /** The most memory that one task of the job can get, by the nodes and the tenant's quota. */
    long memoryCeiling(Job job);

    /** The memory of the smallest device of a kind; 0 = unknown. */
    long deviceMemoryBytes(DeviceKind kind);
}
