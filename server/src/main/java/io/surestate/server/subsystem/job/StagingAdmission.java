package io.surestate.server.subsystem.job;

import io.surestate.api.Dependency;
import io.surestate.api.DependencyKind;
import io.surestate.api.ElementName;
import io.surestate.api.ImageReference;
import io.surestate.api.Names;
import io.surestate.api.StagedFiles;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobInput;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Visibility;
import io.surestate.server.subsystem.job.batch.JobResolver;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Validates the upload and the inputs of a job. */
final class StagingAdmission {
    private StagingAdmission() {}

    /** Tasks with such files start in their own directory. */
    static void admit(TaskGroup.Builder group) {
        if (!StagedFiles.areNeededBy(group)) {
            return;
        }
        String at = "groups." + group.getName();
        if (!group.getWorkingDir().isEmpty()) {
            throw Problems.invalid(Names.message(
                    at + ".workingDir",
                    group.getWorkingDir(),
                    "none beside upload or inputs, which are put into the task's own directory"));
        }
        if (!group.getUpload().isEmpty() && !ImageReference.isDigest(group.getUpload())) {
            throw Problems.invalid(Names.message(
                    at + ".upload",
                    group.getUpload(),
                    "the digest of an upload; only ssctl and the Python package send a directory"));
        }
        Problems.range(at + ".inputs entries", group.getInputsCount(), 0, StagingLimits.INPUTS_MAX);
        for (JobInput.Builder input : group.getInputsBuilderList()) {
            Problems.require(jobNameProblem(at + ".inputs.job", input.getJob()));
            if (!input.getName().isEmpty()) {
                Problems.require(jobNameProblem(at + ".inputs.name", input.getName()));
            }
            input.setPath(RuntimeEnvironmentAdmission.taskPath(input.getPath()));
        }
        group.clearSubmitDir().clearImageWorkingDir();
    }

    private static Optional<String> jobNameProblem(String field, String name) {
        return Names.subdomainProblem(
                field, ElementName.parse(name).map(ElementName::array).orElse(name));
    }

    static boolean hasInputs(Job job) {
        return job.getSpec().getGroupsList().stream().anyMatch(group -> group.getInputsCount() > 0);
    }

    /** Replaces the names of inputs by uids, and makes the job wait for them. May read the store. */
    static Job withInputUids(StateView view, Job job) {
        if (!hasInputs(job)) {
            return job;
        }
        JobScope scope = new JobScope(job.getTenant(), false);
        Set<String> awaited = Dependency.listOf(job.getSpec().getDependencies()).stream()
                .filter(one -> one.kind() != DependencyKind.AFTER)
                .flatMap(one -> scope.find(view, one.job()).stream())
                .map(Job::getUid)
                .collect(Collectors.toCollection(HashSet::new));
        Job.Builder resolved = job.toBuilder();
        for (TaskGroup.Builder group : resolved.getSpecBuilder().getGroupsBuilderList()) {
            for (JobInput.Builder input : group.getInputsBuilderList()) {
                Job source = scope.require(
                        view,
                        new JobResolver(view, job.getTenant())
                                .preferringOwn(input.getJob(), Visibility.current())
                                .id());
                Authorizer.requireOwner(source);
                input.setJob(source.getUid()).setName(input.getName().isEmpty() ? source.getName() : input.getName());
                if (awaited.add(source.getUid())) {
                    resolved.getSpecBuilder().getDependenciesBuilder().addAfterOk(source.getUid());
                }
            }
        }
        BatchAdmission.check(resolved.build());
        return resolved.build();
    }
}
