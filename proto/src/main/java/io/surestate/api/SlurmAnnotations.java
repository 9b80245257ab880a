package io.surestate.api;

/** The annotations of Slurm's commands that an update of the job can change. */
public final class SlurmAnnotations {
    public static final String JOB_NAME = "slurm/job-name";
    public static final String COMMENT = "slurm/comment";

    private SlurmAnnotations() {}
}
