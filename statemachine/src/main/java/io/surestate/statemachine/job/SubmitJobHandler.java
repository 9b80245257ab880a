package io.surestate.statemachine.job;

import io.surestate.api.GroupSize;
import io.surestate.api.Words;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.SubmitJob;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.Reserves;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import io.surestate.statemachine.state.value.Counts;
import java.util.Optional;
import java.util.TreeSet;

/** Creates a job. The spec was validated and defaulted before; only what state depends on is checked again. */
public final class SubmitJobHandler {
    public Outcome decide(StateTransaction txn, SubmitJob command) {
        Job request = command.getJob();
        return refusal(txn, request)
                .or(() -> SubmissionLimits.refusal(txn.state(), request))
                .orElseGet(() -> Outcomes.job(create(txn, request)));
    }

    public static Optional<Outcome> refusal(StateTransaction txn, Job job) {
        Optional<Outcome> problem = shapeProblem(job).or(() -> ChildJobs.refusal(txn, job));
        if (problem.isPresent()) {
            return problem;
        }
        if (txn.state().liveJob(job.getTenant(), job.getName()).isPresent()) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ALREADY_EXISTS,
                    "name",
                    job.getName(),
                    "a name that no live job of tenant " + job.getTenant() + " has"));
        }
        Counts counts = txn.state().counts();
        int jobsMax = Reserves.limit(txn.state().meta(), JobLimits.LIVE_JOBS_MAX);
        int tasksMax = Reserves.limit(txn.state().meta(), JobLimits.LIVE_TASKS_MAX);
        if (counts.liveJobs() >= jobsMax) {
            return exhausted("live jobs", counts.liveJobs() + 1L, jobsMax);
        }
        long tasks = counts.liveTasks() + taskCount(job);
        return tasks > tasksMax ? exhausted("live tasks", tasks, tasksMax) : Optional.empty();
    }

    private static Optional<Outcome> shapeProblem(Job job) {
        TreeSet<String> names = new TreeSet<>();
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            if (group.getCount() < 1 || group.getCount() > JobLimits.TASKS_PER_GROUP_MAX) {
                return invalid("count", Integer.toString(group.getCount()), "1 to " + JobLimits.TASKS_PER_GROUP_MAX);
            }
            Optional<Outcome> size = sizeProblem(group);
            if (size.isPresent()) {
                return size;
            }
            if (!names.add(group.getName())) {
                return invalid("groups", group.getName(), "each name once");
            }
        }
        if (names.isEmpty() || names.size() > JobLimits.GROUPS_PER_JOB_MAX) {
            return invalid("groups", names.size() + " of them", "1 to " + JobLimits.GROUPS_PER_JOB_MAX);
        }
        return taskCount(job) > JobLimits.TASKS_PER_JOB_MAX
                ? invalid("tasks", Long.toString(taskCount(job)), "at most " + JobLimits.TASKS_PER_JOB_MAX)
                : Optional.empty();
    }

    private static Optional<Outcome> sizeProblem(TaskGroup group) {
        int min = GroupSize.min(group);
        if (min < 1 || min > group.getCount()) {
            return invalid("minCount", Integer.toString(group.getMinCount()), "1 to the count, " + group.getCount());
        }
        int target = GroupSize.target(group);
        if (target < min || target > group.getCount()) {
            return invalid("targetCount", Integer.toString(target), min + " to the count, " + group.getCount());
        }
        return group.getSpares() < 0 || group.getSpares() > JobLimits.SPARES_PER_GROUP_MAX
                ? invalid("spares", Integer.toString(group.getSpares()), "0 to " + JobLimits.SPARES_PER_GROUP_MAX)
                : Optional.empty();
    }

    static Job create(StateTransaction txn, Job request) {
        Job job = Job.newBuilder()
                .setName(request.getName())
                .setTenant(request.getTenant())
                .setPrincipal(request.getPrincipal())
                .setSpec(request.getSpec())
                .setUid(txn.nextId())
                .setGeneration(1)
                .setCreatedMillis(txn.timestampMillis())
                .setStatus(JobTransition.SUBMIT.applyTo(JobStatus.newBuilder()).setAttempt(1))
                .build();
        JobEdit edit = new JobEdit(txn, job);
        // An element is held as its array is.
        edit.status().setHeldByOperator(request.getStatus().getHeldByOperator());
        if (request.getStatus().hasOperatorChanges()) {
            edit.status().setOperatorChanges(request.getStatus().getOperatorChanges());
        }
        if (txn.hasLevel(FeatureLevels.BATCH_JOBS)) {
            gate(txn, edit, request);
            if (request.getSpec().hasArray()) {
                return JobArrays.create(edit);
            }
        }
        CheckpointCommits.resume(txn, edit);
        edit.event(JobEventKind.JOB_EVENT_KIND_SUBMITTED, Words.counted(taskCount(job), "task"));
        Job done = edit.commit();
        addTasks(txn, done);
        return done;
    }

    /** Adds the pending tasks of a job that has just become live. */
    public static void addTasks(StateTransaction txn, Job job) {
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            int attempt = Math.max(
                    job.getStatus().getAttempt(),
                    GroupSize.changesWhileRunning(group) ? job.getStatus().getHighestTaskAttempt() + 1 : 0);
            for (int i = 0; i < group.getCount(); i++) {
                txn.put(Tasks.pending(job.getUid(), group.getName(), i, attempt));
            }
        }
    }

    private static void gate(StateTransaction txn, JobEdit edit, Job request) {
        if (request.hasElement()) {
            edit.job().setElement(request.getElement());
            if (txn.hasLevel(FeatureLevels.NEXT_ELEMENTS)) {
                edit.status().setEligibleClusterMillis(request.getStatus().getEligibleClusterMillis());
            }
        }
        if (request.hasReplicaOf()) {
            edit.job().setReplicaOf(request.getReplicaOf());
        }
        if (request.hasOrigin()) {
            edit.job().setOrigin(request.getOrigin());
        }
        if (request.hasLogin() && txn.hasLevel(FeatureLevels.MEMBERS)) {
            edit.job().setLogin(request.getLogin());
        }
        if (txn.hasLevel(FeatureLevels.CHILD_JOBS)) {
            ChildJobs.inherit(request, edit.job());
        }
        if (request.getStatus().getSizeUnchecked() && txn.hasLevel(FeatureLevels.LATE_SIZE_CHECKS)) {
            edit.status().setSizeUnchecked(true);
        }
        if (request.getStatus().hasStated() && txn.hasLevel(FeatureLevels.STATED_REQUESTS)) {
            edit.status().setStated(request.getStatus().getStated());
        }
        edit.status().setDeferred(request.getSpec().getNotBeforeMillis() > txn.timestampMillis());
        if (request.getSpec().hasDependencies()) {
            edit.waitFor(LiveJobs.pin(
                    txn.state(), request.getTenant(), request.getSpec().getDependencies()));
        }
    }

    private static long taskCount(Job job) {
        return job.getSpec().getGroupsList().stream()
                .mapToLong(TaskGroup::getCount)
                .sum();
    }

    private static Optional<Outcome> invalid(String field, String value, String expected) {
        return Optional.of(Outcomes.rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, field, value, expected));
    }

    private static Optional<Outcome> exhausted(String what, long value, long most) {
        return Optional.of(Outcomes.rejected(
                ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED, what, Long.toString(value), "at most " + most));
    }
}
