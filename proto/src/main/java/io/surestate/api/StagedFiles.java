package io.surestate.api;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroupOrBuilder;

/** Whether tasks start with files that their agent must fetch: an upload, or inputs. */
public final class StagedFiles {
    private StagedFiles() {}

    public static boolean areNeededBy(TaskGroupOrBuilder group) {
        return !group.getUpload().isEmpty() || group.getInputsCount() > 0;
    }

    public static boolean areNeededBy(JobSpec job) {
        return job.getGroupsList().stream().anyMatch(StagedFiles::areNeededBy);
    }
}
