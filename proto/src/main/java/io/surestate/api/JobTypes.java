package io.surestate.api;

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
}
