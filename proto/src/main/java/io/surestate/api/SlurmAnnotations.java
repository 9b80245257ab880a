package io.surestate.api;

import java.util.Set;

/** Names the annotations of Slurm's commands that the servers know. */
public final class SlurmAnnotations {
    /** An update of the job can change this and the comment. */
    public static final String JOB_NAME = "slurm/job-name";

    public static final String COMMENT = "slurm/comment";

    /** Annotations are private, apart from these, which squeue shows. */
    public static final Set<String> PUBLIC = Set.of(JOB_NAME, "slurm/ntasks", JobClasses.USER_ANNOTATION);

    private SlurmAnnotations() {}
}
