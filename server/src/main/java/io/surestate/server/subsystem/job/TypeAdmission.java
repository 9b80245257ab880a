package io.surestate.server.subsystem.job;

import io.surestate.api.v1.Classification;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TypeSource;

/** Records the type that a submission states. */
public final class TypeAdmission {
    private TypeAdmission() {}

    /**
     * The result has a classification only if the request states a type. For INFERENCE, its own {@code type} is
     * BATCH.
     *
     * @param valid what {@link JobAdmission} made of the request
     */
    public static Job admit(JobSpec request, Job valid) {
        JobType stated = stated(request);
        Job.Builder job = valid.toBuilder();
        JobSpec.Builder spec = job.getSpecBuilder().clearClassification();
        if (stated != JobType.JOB_TYPE_UNSPECIFIED) {
            spec.getClassificationBuilder().setType(stated).setSource(TypeSource.TYPE_SOURCE_STATED);
        }
        if (stated == JobType.JOB_TYPE_INFERENCE) {
            spec.setType(JobType.JOB_TYPE_BATCH);
        }
        return job.build();
    }

    /** A job that a server has returned states what its first submission did. */
    private static JobType stated(JobSpec request) {
        if (request.getType() != JobType.JOB_TYPE_BATCH || !request.hasClassification()) {
            return request.getType();
        }
        Classification earlier = request.getClassification();
        if (earlier.getSource() != TypeSource.TYPE_SOURCE_STATED) {
            return JobType.JOB_TYPE_UNSPECIFIED;
        }
        return earlier.getType() == JobType.JOB_TYPE_INFERENCE ? JobType.JOB_TYPE_INFERENCE : JobType.JOB_TYPE_BATCH;
    }
}
