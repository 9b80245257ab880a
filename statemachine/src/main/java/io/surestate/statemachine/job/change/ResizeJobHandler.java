package io.surestate.statemachine.job.change;

import io.surestate.api.GroupSize;
import io.surestate.api.Words;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.ResizeJob;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.ElasticMembership;
import io.surestate.statemachine.job.JobAllocations;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Sets the desired size of an elastic group. Excess tasks are stopped; missing ones join through later plans. */
public final class ResizeJobHandler {
    private static final String RESIZED = "another number of tasks is wanted";

    public Outcome decide(StateTransaction txn, ResizeJob command) {
        Optional<JobEntry> found = LiveJobs.find(txn.state(), command.getTenant(), command.getJob());
        if (found.isEmpty()) {
            return LiveJobs.notFound(txn, command.getTenant(), command.getJob());
        }
        JobEntry entry = found.get();
        if (entry.job().getStatus().hasArray()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE, "job", command.getJob(), "one element, not the array");
        }
        Optional<TaskGroup> group = meant(entry.job(), command.getGroup());
        return LiveJobs.generationProblem(entry.job(), command.getExpectedGeneration())
                .or(() -> phaseProblem(entry.job()))
                .or(() -> groupProblem(entry.job(), group, command.getGroup()))
                .or(() -> countProblem(group.orElseThrow(), command.getCount()))
                .orElseGet(() -> resize(txn, entry, group.orElseThrow(), command));
    }

    private static Optional<TaskGroup> meant(Job job, String name) {
        List<TaskGroup> candidates = job.getSpec().getGroupsList().stream()
                .filter(group -> name.isEmpty()
                        ? GroupSize.elastic(group)
                        : group.getName().equals(name))
                .toList();
        return candidates.size() == 1 ? Optional.of(candidates.get(0)) : Optional.empty();
    }

    private static Optional<Outcome> phaseProblem(Job job) {
        JobPhase phase = job.getStatus().getPhase();
        boolean ends = phase == JobPhase.JOB_PHASE_CANCELLING || phase == JobPhase.JOB_PHASE_FAILING;
        return ends
                ? Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "job phase",
                        phase.name().replace("JOB_PHASE_", ""),
                        "one in which the job goes on"))
                : Optional.empty();
    }

    private static Optional<Outcome> groupProblem(Job job, Optional<TaskGroup> group, String requested) {
        if (group.filter(GroupSize::elastic).isPresent()) {
            return Optional.empty();
        }
        List<String> elastic = job.getSpec().getGroupsList().stream()
                .filter(GroupSize::elastic)
                .map(TaskGroup::getName)
                .toList();
        return Optional.of(Outcomes.rejected(
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                "group",
                requested,
                elastic.isEmpty()
                        ? "a job with a group that has a minCount below its count; this one has none"
                        : "one that has a minCount below its count: " + String.join(", ", elastic)));
    }

    private static Optional<Outcome> countProblem(TaskGroup group, int count) {
        int slice = Math.max(1, group.getTopology().getSliceTasks());
        boolean good = count >= GroupSize.min(group) && count <= group.getCount() && count % slice == 0;
        return good
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        "count",
                        Integer.toString(count),
                        GroupSize.min(group) + " to " + group.getCount()
                                + (slice == 1 ? "" : ", whole slices of " + slice)));
    }

    private static Outcome resize(StateTransaction txn, JobEntry entry, TaskGroup group, ResizeJob command) {
        int count = command.getCount();
        Job job = entry.job();
        if (GroupSize.target(group) == count) {
            return Outcomes.job(job);
        }
        boolean goesOn = GroupSize.independent(group) && entry.state().restartsInPlace();
        if (goesOn) {
            txn.state().nominatedFor(job.getUid()).stream()
                    .filter(one -> one.getTask().getGroup().equals(group.getName()))
                    .forEach(one -> txn.release(one, RESIZED));
        } else if (!txn.state().nominatedFor(job.getUid()).isEmpty()) {
            JobAllocations.withdraw(txn, job.getUid(), RESIZED);
        }
        TaskGroup resized = group.toBuilder().setTargetCount(count).build();
        int at = IntStream.range(0, job.getSpec().getGroupsCount())
                .filter(i -> job.getSpec().getGroups(i).getName().equals(group.getName()))
                .findFirst()
                .orElseThrow();
        JobEdit edit =
                new JobEdit(txn, txn.state().job(job.getUid()).orElseThrow().job());
        edit.job().setGeneration(job.getGeneration() + 1);
        edit.job().getSpecBuilder().setGroups(at, resized);
        edit.event(
                JobEventKind.JOB_EVENT_KIND_RESIZED,
                "group " + group.getName() + ": from " + GroupSize.target(group) + " to "
                        + Words.counted(count, "task"));
        edit.commit();
        JobEntry now = txn.state().job(job.getUid()).orElseThrow();
        if (goesOn || now.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING) {
            ElasticMembership.shrink(
                    txn,
                    now,
                    resized,
                    command.getFewestDomains() && txn.hasLevel(FeatureLevels.SHRINK_BY_DOMAIN),
                    GroupSize.independent(group) ? "its group becomes smaller" : "the gang becomes smaller");
        }
        return Outcomes.job(txn.state().job(job.getUid()).orElseThrow().job());
    }
}
