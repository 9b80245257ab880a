package io.surestate.testkit.check;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.job.Tasks;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.value.JobState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that independent tasks and their gang leave each other running, that a job's attempt rises only when its gang restarts, and that
 * no two runs of a task have the same attempt. Not thread-safe.
 */
public final class RoleRules {

    private final Map<String, Job> jobs = new HashMap<>();
    private final Set<String> archived = new HashSet<>();

    /** This has the group of the task whose end has last ended an attempt, by the job's uid. */
    private final Map<String, String> lastFailures = new HashMap<>();

    private final Consumer<String> seen;

    /** @param seen gets the name of each rare case, so that a test can tell whether its seeds reach it */
    public RoleRules(Consumer<String> seen) {
        this.seen = seen;
    }

    /** Checks the result of the next entry. */
    public Optional<String> add(AppliedEntry applied) {
        List<String> problems = new ArrayList<>();
        for (Change change : applied.changes()) {
            switch (change) {
                case Change.JobPut put -> follow(put.job()).ifPresent(problems::add);
                case Change.JobFinished finished -> {
                    jobs.remove(finished.job().getUid());
                    lastFailures.remove(finished.job().getUid());
                }
                case Change.TaskPut put -> note(put.task());
                case Change.JobEventAppended line -> {
                    note(line.event());
                    if (line.event().getKind() == JobEventKind.JOB_EVENT_KIND_TASK_FAILED
                            || line.event().getKind() == JobEventKind.JOB_EVENT_KIND_NODE_LOST) {
                        lastFailures.put(
                                line.event().getJobUid(), line.event().getTask().split("/", -1)[0]);
                    }
                }
                case Change.TaskArchived old -> {
                    Task task = old.task();
                    if (!archived.add(task.getJobUid() + "/" + Tasks.label(task) + "#" + task.getAttempt())) {
                        problems.add("two runs have the same attempt: " + task);
                    }
                }
                default -> {}
            }
        }
        for (Change change : applied.changes()) {
            if (change instanceof Change.TaskPut put && isStoppedForItsGang(put.task())) {
                problems.add("an independent task was stopped although its job goes on: " + put.task());
            }
        }
        return problems.stream().findFirst();
    }

    private Optional<String> follow(Job job) {
        Job before = jobs.put(job.getUid(), job);
        if (before == null || !GroupSize.hasIndependent(job.getSpec())) {
            return Optional.empty();
        }
        if (JobState.of(before) == JobState.NOMINATED_IN_PLACE && JobState.of(job) == JobState.RESTARTING) {
            seen.accept("roles-returned-to-queue");
        }
        if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_RESTARTING
                && isIndependent(job, lastFailures.getOrDefault(job.getUid(), ""))) {
            return Optional.of("an independent task has restarted the gang of job " + job.getUid());
        }
        return job.getStatus().getAttempt() != before.getStatus().getAttempt()
                        && before.getStatus().getPhase() != JobPhase.JOB_PHASE_RESTARTING
                ? Optional.of("the attempt of job " + job.getUid() + " rose although its gang did not restart")
                : Optional.empty();
    }

    private void note(Task task) {
        Job job = jobs.get(task.getJobUid());
        if (job != null
                && isIndependent(job, task.getGroup())
                && task.getState() == TaskState.TASK_STATE_RUNNING
                && JobState.of(job).restartsInPlace()) {
            seen.accept("independent-start-while-gang-restarts");
        }
    }

    private boolean isStoppedForItsGang(Task task) {
        Job job = jobs.get(task.getJobUid());
        return job != null
                && isIndependent(job, task.getGroup())
                && task.getState() == TaskState.TASK_STATE_STOPPING
                && !task.getLeaving()
                && JobState.of(job).restartsInPlace();
    }

    private void note(JobEvent event) {
        if (event.getKind() == JobEventKind.JOB_EVENT_KIND_TASK_RESTARTED) {
            seen.accept(event.getMessage().contains("waits for a node") ? "independent-moves" : "independent-restarts");
        }
    }

    /** Returns whether the tasks of this group restart alone. */
    public static boolean isIndependent(Job job, String group) {
        return job.getSpec().getGroupsList().stream()
                .anyMatch(one -> one.getName().equals(group) && GroupSize.independent(one));
    }
}
