package io.surestate.api.task;

import io.surestate.api.v1.CheckpointLocation;
import io.surestate.api.v1.CheckpointSource;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the steps of earlier jobs that a job names. The state machine uses this, so a change needs a feature level. Pure. */
public final class CheckpointSources {
    private CheckpointSources() {}

    /** Returns the step that the job resumes from, and those that are its data sets. */
    public static Stream<CheckpointSource> of(JobSpec spec) {
        return Stream.concat(
                spec.hasResumeSource() ? Stream.of(spec.getResumeSource()) : Stream.empty(), ofDataSets(spec));
    }

    public static Stream<CheckpointSource> ofDataSets(JobSpec spec) {
        return spec.getGroupsList().stream()
                .flatMap(group -> group.getDataSetsList().stream())
                .filter(DataSet::hasSource)
                .map(DataSet::getSource);
    }

    /** Returns whether the job names a step, also if the servers have yet to look that up. */
    public static boolean areNamedBy(JobSpec spec) {
        return !spec.getResumeFrom().isEmpty()
                || spec.getGroupsList().stream()
                        .flatMap(group -> group.getDataSetsList().stream())
                        .anyMatch(dataSet -> !dataSet.getCheckpoint().isEmpty());
    }

    /** Returns whether the job's committed step is still the one that it has taken from an earlier job. */
    public static boolean isResuming(Job job) {
        return job.getStatus().hasCheckpoint()
                && job.getStatus().getCheckpoint().getAttempt() == 0
                && job.getSpec().hasResumeSource();
    }

    /** Returns nothing if every node is taken to see the step. */
    public static Optional<CheckpointLocation> location(CheckpointSource source) {
        return source.getNode().isEmpty()
                ? Optional.empty()
                : Optional.of(CheckpointLocation.newBuilder()
                        .setNode(source.getNode())
                        .setId(source.getLocationId())
                        .setLocal(source.getLocal())
                        .build());
    }
}
