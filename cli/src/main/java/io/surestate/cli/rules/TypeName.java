package io.surestate.cli.rules;

import io.surestate.api.v1.JobType;

/** The job types accepted on the command line. */
enum TypeName {
    AI_TRAINING(JobType.JOB_TYPE_AI_TRAINING),
    HPC(JobType.JOB_TYPE_HPC),
    BATCH(JobType.JOB_TYPE_BATCH),
    SERVICE(JobType.JOB_TYPE_SERVICE),
    INFERENCE(JobType.JOB_TYPE_INFERENCE);

    private final JobType type;

    TypeName(JobType type) {
        this.type = type;
    }

    JobType type() {
        return type;
    }
}
