package io.surestate.api;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;

/** The type of a stored job. */
public final class JobTypes {
    private JobTypes() {}

    /** The type whose placement rules apply. Everything else follows the specification's own {@code type}. */
    public static JobType effective(JobSpec spec) {
        JobType classified = spec.getClassification().getType();
        return classified == JobType.JOB_TYPE_UNSPECIFIED || classified == JobType.UNRECOGNIZED
                ? spec.getType()
                : classified;
    }

    /** Returns whether the job runs until it is stopped. A replica does, whatever type its template states. */
    public static boolean isService(Job job) {
        return job.hasReplicaOf() || job.getSpec().getType() == JobType.JOB_TYPE_SERVICE;
    }
}
