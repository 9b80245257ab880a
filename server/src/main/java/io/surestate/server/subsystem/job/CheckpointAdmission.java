package io.surestate.server.subsystem.job;

import io.surestate.api.GroupSize;
import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.task.CheckpointSources;
import io.surestate.api.task.KeptSteps;
import io.surestate.api.v1.Checkpoint;
import io.surestate.api.v1.CheckpointCommit;
import io.surestate.api.v1.CheckpointLocation;
import io.surestate.api.v1.CheckpointSource;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Visibility;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.batch.JobResolver;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Looks up the committed steps that a job or a service's template names. May read the store. Throws {@link Refused}.
 *
 * @param principal is the owner of that job or service
 */
public record CheckpointAdmission(StateView view, String tenant, String principal) {
    private static final String RESUME = "resumeFrom";
    private static final Pattern REFERENCE = Pattern.compile("([^@]{1,300})(?:@([1-9][0-9]{0,17}))?");

    /** Returns the spec with uids and steps in place of names, and with their sources. */
    JobSpec ofJob(JobSpec given) {
        JobSpec.Builder spec = withDataSets(given, List.of()).toBuilder().clearResumeSource();
        if (!given.getResumeFrom().isEmpty()) {
            if (given.hasSavesState()) {
                throw Problems.invalid("savesState: given with resumeFrom (expected: only one of them)");
            }
            Found found = find(RESUME, given.getResumeFrom());
            publishers(given).forEach(group -> requireSameTasks(group, found.source()));
            spec.setResumeFrom(reference(found.source())).setResumeSource(found.source());
            if (!given.hasCheckpoint()) {
                // The earlier job's attempts may not be this one's, and a rollback needs some.
                spec.setCheckpoint(
                        found.job().getSpec().getCheckpoint().toBuilder().clearRollBackAfter());
            }
        }
        return spec.build();
    }

    /** Works like {@link #ofJob}. A step that the stored service has already stays valid, whatever has become of its job. */
    public JobSpec ofTemplate(JobSpec given, Service stored) {
        if (!given.getResumeFrom().isEmpty() || given.hasResumeSource()) {
            throw Problems.invalid("template.resumeFrom: set (expected: none in a service; name the step in dataSets)");
        }
        ServiceStatus status = stored.getStatus();
        return withDataSets(
                given,
                Stream.of(
                                stored.getTemplate(),
                                status.getStable().getTemplate(),
                                status.getPrevious().getTemplate())
                        .flatMap(CheckpointSources::ofDataSets)
                        .toList());
    }

    private JobSpec withDataSets(JobSpec given, List<CheckpointSource> known) {
        JobSpec.Builder spec = given.toBuilder();
        for (TaskGroup.Builder group : spec.getGroupsBuilderList()) {
            String field = "groups." + group.getName() + ".dataSets";
            Problems.range(field + " entries", group.getDataSetsCount(), 0, StagingLimits.DATA_SETS_MAX);
            for (DataSet.Builder dataSet : group.getDataSetsBuilderList()) {
                String named = dataSet.clearSource().getCheckpoint();
                if (!named.isEmpty()) {
                    CheckpointSource source = known.stream()
                            .filter(pinned -> reference(pinned).equals(named))
                            .findFirst()
                            .orElseGet(() -> find(field + ".checkpoint", named).source());
                    dataSet.setCheckpoint(reference(source)).setSource(source);
                }
            }
        }
        return spec.build();
    }

    private static String reference(CheckpointSource source) {
        return source.getJobUid() + "@" + source.getStep();
    }

    private record Found(Job job, CheckpointSource source) {}

    private Found find(String field, String reference) {
        Matcher parts = REFERENCE.matcher(reference);
        if (!parts.matches()) {
            throw Problems.invalid(Names.message(field, reference, "JOB or JOB@STEP, such as train@200"));
        }
        JobLookup.Found earlier =
                JobLookup.find(view, new JobScope(tenant, false, "", Visibility.current()), parts.group(1));
        Job job = earlier.job();
        if (!job.getPrincipal().equals(principal)) {
            throw notOwn(field, reference);
        }
        if (job.getStatus().hasArray() || JobGates.isRemote(job)) {
            throw illegal(field, reference, "a single job or one element of an array, which has run in this region");
        }
        long newest = job.getStatus().getCheckpoint().getStep();
        if (newest == 0) {
            throw illegal(
                    field,
                    reference,
                    "a job with a committed checkpoint, but " + job.getUid()
                            + " has none; an earlier job of that name needs its uid");
        }
        long step = parts.group(2) == null ? newest : Long.parseLong(parts.group(2));
        KeptSteps kept =
                KeptSteps.of(job, earlier.live() ? earlier.tasks() : List.of()).upTo(newest);
        if (step > newest || (step < newest && !kept.mayHave(step))) {
            throw illegal(
                    field,
                    reference,
                    "a committed step that is kept: " + (kept.steps().isEmpty() ? Long.toString(newest) : kept.text()));
        }
        // A job that has ended before it had its own copy leads on to the job that it named.
        boolean lacksCopy = CheckpointSources.isResuming(job) && !kept.steps().contains(step);
        return new Found(job, lacksCopy ? job.getSpec().getResumeSource() : source(job, step));
    }

    private static CheckpointSource source(Job job, long step) {
        CheckpointLocation location = job.getStatus().getCheckpointLocation();
        Checkpoint commit = job.getStatus().getCheckpointHistory().getCommitsList().stream()
                .map(CheckpointCommit::getCheckpoint)
                .filter(one -> one.getStep() >= step)
                .findFirst()
                .orElse(job.getStatus().getCheckpoint());
        CheckpointSource.Builder source = CheckpointSource.newBuilder()
                .setJobUid(job.getUid())
                .setPrincipal(job.getPrincipal())
                .setStep(step)
                .setVersion(commit.getCommittedMillis())
                .setWhere(job.getSpec().getCheckpoint().getWhere())
                .setNode(location.getNode())
                .setLocationId(location.getId())
                .setLocal(location.getLocal());
        publishers(job.getSpec())
                .forEach(group -> source.addGroupsBuilder()
                        .setName(group.getName())
                        .setCount(group.getCount())
                        .setMinCount(GroupSize.min(group)));
        return source.build();
    }

    private static List<TaskGroup> publishers(JobSpec spec) {
        return spec.getGroupsList().stream()
                .filter(group -> !GroupSize.independent(group))
                .toList();
    }

    /** Each task goes on from the step of the task with its group and index. Those of an elastic group share their steps. */
    private static void requireSameTasks(TaskGroup group, CheckpointSource source) {
        boolean matches = source.getGroupsList().stream()
                .anyMatch(earlier -> earlier.getName().equals(group.getName())
                        && (GroupSize.elastic(group) || earlier.getCount() == group.getCount()));
        if (!matches) {
            throw Problems.invalid(Names.message(
                    "groups",
                    group.getName() + " with " + Words.counted(group.getCount(), "task"),
                    "the groups of the job in resumeFrom: "
                            + source.getGroupsList().stream()
                                    .map(one -> one.getName() + " with " + Words.counted(one.getCount(), "task"))
                                    .collect(Collectors.joining(", "))
                            + "; any job can read that step through dataSets"));
        }
    }

    /** Refuses the steps of another owner, which a changed template may bring along, and steps that no single node sees. */
    static Optional<Refused> refusal(Job job) {
        List<CheckpointSource> sources = CheckpointSources.of(job.getSpec()).toList();
        List<String> disks = sources.stream()
                .filter(CheckpointSource::getLocal)
                .filter(source -> source.getLocationId() != 0)
                .collect(Collectors.toMap(
                        CheckpointSource::getLocationId, CheckpointSource::getNode, (first, _) -> first))
                .values()
                .stream()
                .distinct()
                .sorted()
                .toList();
        if (disks.size() > 1) {
            return Optional.of(Problems.invalid("dataSets: checkpoints on the disks of nodes "
                    + String.join(", ", disks) + " (expected: steps that one node sees)"));
        }
        return sources.stream()
                .filter(source -> !source.getPrincipal().equals(job.getPrincipal()))
                .findFirst()
                .map(source -> notOwn("dataSets.checkpoint", reference(source)));
    }

    /** Says how to resume, if a job with checkpoints would start over under the name of one that has not succeeded. */
    Optional<String> warning(Job job) {
        if (!job.getSpec().hasCheckpoint() || job.getSpec().hasResumeSource()) {
            return Optional.empty();
        }
        return new JobResolver(view, tenant)
                .preferringOwn(job.getName(), Visibility.current())
                .job()
                .filter(earlier -> earlier.getPrincipal().equals(principal)
                        && Visibility.current().reaches(earlier)
                        && earlier.getStatus().hasCheckpoint()
                        && earlier.getStatus().getFinishedMillis() != 0
                        && earlier.getStatus().getPhase() != JobPhase.JOB_PHASE_SUCCEEDED)
                .map(earlier ->
                        ("%s starts from the beginning, although the last job of that name has committed step %d;"
                                        + " to go on from there, cancel it and submit it with --resume-from %3$s, or resumeFrom: %3$s")
                                .formatted(
                                        job.getName(),
                                        earlier.getStatus().getCheckpoint().getStep(),
                                        earlier.getUid()));
    }

    private static Refused notOwn(String field, String reference) {
        return Refused.of(ErrorCode.ERROR_CODE_PERMISSION_DENIED, Names.message(field, reference, "a job of your own"));
    }

    private static Refused illegal(String field, String reference, String expected) {
        return Refused.of(ErrorCode.ERROR_CODE_ILLEGAL_STATE, Names.message(field, reference, expected));
    }
}
