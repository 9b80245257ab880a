package io.surestate.server.subsystem.job;

import io.surestate.api.GroupSize;
import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.task.CheckpointSources;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.RestartScope;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.api.Problems;
import java.util.function.BiConsumer;

/** Refuses a job whose rules for restarts contradict each other. Pure. */
final class RestartAdmission {
    private RestartAdmission() {}

    static void check(JobSpec spec) {
        int after = spec.getCheckpoint().getRollBackAfter();
        int attempts = spec.getRetry().getMaxAttempts();
        Problems.range("checkpoint.rollBackAfter", after, 0, JobLimits.ATTEMPTS_MAX - 2);
        if (!spec.getNoRequeue() && after > 0 && attempts < after + 2) {
            throw Problems.invalid("retry.maxAttempts: " + attempts + " (expected: at least " + (after + 2)
                    + ", so that one is left after checkpoint.rollBackAfter)");
        }
        if (spec.getRegionsCount() > 0 && CheckpointSources.areNamedBy(spec)) {
            throw Problems.invalid(
                    "regions: set (expected: none in a job that names a checkpoint, which stays in its region)");
        }
        spec.getGroupsList().forEach(group -> checkScope(spec, group));
        if (spec.getNoRequeue()) {
            exclude("retry.maxAttempts above 1", attempts > 1);
            exclude("retry.exitCodes.ignore", spec.getRetry().getExitCodes().getIgnoreCount() > 0);
            exclude("checkpoint.rollBackAfter", after > 0);
            exclude("movable", spec.getMovable());
            exclude("minCount", spec.getGroupsList().stream().anyMatch(GroupSize::elastic));
            exclude("spares", spec.getGroupsList().stream().anyMatch(group -> group.getSpares() > 0));
        }
    }

    private static void checkScope(JobSpec spec, TaskGroup group) {
        String field = "groups." + group.getName() + ".restart";
        JobAdmission.known(field, group.getRestart(), RestartScope.UNRECOGNIZED);
        if (!GroupSize.independent(group)) {
            return;
        }
        exclude("restart: TASK", spec.getNoRequeue());
        BiConsumer<Boolean, String> refuse = (given, expected) -> {
            if (given) {
                throw Problems.invalid(field + ": TASK (expected: " + expected + ")");
            }
        };
        refuse.accept(group.getLeader(), "not with leader, since the gang's end ends the job");
        refuse.accept(group.getSpares() > 0, "not with spares; a minCount below count leaves room for losses");
        refuse.accept(group.getTopology().getSliceTasks() > 0, "not with sliceTasks, since a slice restarts whole");
        refuse.accept(!spec.getScheduler().equals(Names.SCHEDULER_DEFAULT), "the built-in scheduler");
        refuse.accept(
                (spec.hasCheckpoint() || spec.hasStall()) && !GroupSize.hasGang(spec),
                "GANG in at least one group, since only the gang has checkpoints and stalls");
    }

    private static void exclude(String field, boolean given) {
        if (given) {
            throw Problems.invalid("noRequeue: true (expected: not with " + field + ", by which tasks start again)");
        }
    }
}
