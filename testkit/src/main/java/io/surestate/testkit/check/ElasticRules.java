package io.surestate.testkit.check;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.job.BrokenSlices;
import io.surestate.statemachine.state.Change;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks that an elastic gang that runs on keeps its first task, and that only a scheduler's plan takes the rest of a broken slice from it.
 * It looks at the first group of each job. Not thread-safe.
 */
public final class ElasticRules {
    private static final Set<TaskState> MEMBER =
            EnumSet.of(TaskState.TASK_STATE_ALLOCATED, TaskState.TASK_STATE_STARTING, TaskState.TASK_STATE_RUNNING);

    private final Map<String, ElasticGang> gangs = new HashMap<>();
    private final Consumer<String> seen;

    /** Holds a job's first group and the node of each of its members, by index. */
    private record ElasticGang(TaskGroup group, NavigableMap<Integer, String> nodes) {
        boolean keeps(Task task) {
            return !nodes.isEmpty() && nodes.firstKey() == task.getIndex();
        }

        boolean couldSpareFirstNodeOf(String reason) {
            return nodes.values().stream()
                    .limit(1)
                    .anyMatch(first -> reason.contains("node " + first + " ")
                            && nodes.values().stream()
                                            .filter(node -> !node.equals(first))
                                            .count()
                                    >= GroupSize.min(group));
        }
    }

    /** @param seen gets the name of each rare case, so that a test can tell whether its seeds reach it */
    public ElasticRules(Consumer<String> seen) {
        this.seen = seen;
    }

    /** Checks the next entry and its result. */
    public Optional<String> add(CommittedEntry committed, AppliedEntry applied) {
        boolean planned = committed.entry().stream()
                .flatMap(entry -> entry.getCommandsList().stream())
                .anyMatch(Envelope::hasCommitPlan);
        Optional<String> problem = Optional.empty();
        for (Change change : applied.changes()) {
            if (change instanceof Change.JobPut put) {
                follow(put.job());
            } else if (change instanceof Change.JobFinished finished) {
                gangs.remove(finished.job().getUid());
            } else if (change instanceof Change.JobEventAppended line) {
                note(line, planned);
            } else if (change instanceof Change.TaskPut put) {
                Optional<String> found = follow(put.task(), planned);
                problem = problem.or(() -> found);
            }
        }
        return problem;
    }

    private void follow(Job job) {
        job.getSpec().getGroupsList().stream()
                .limit(1)
                .filter(group -> GroupSize.elastic(group) && !GroupSize.independent(group))
                .forEach(group -> gangs.putIfAbsent(job.getUid(), new ElasticGang(group, new TreeMap<>())));
    }

    private void note(Change.JobEventAppended line, boolean planned) {
        ElasticGang gang = gangs.get(line.event().getJobUid());
        JobEventKind kind = line.event().getKind();
        String message = line.event().getMessage();
        if (kind == JobEventKind.JOB_EVENT_KIND_PREEMPTED && message.contains("did not survive")) {
            seen.accept("failure-after-preemption");
        } else if (kind == JobEventKind.JOB_EVENT_KIND_MOVED
                && !planned
                && gang != null
                && gang.couldSpareFirstNodeOf(message)) {
            seen.accept("restart-for-first-task");
        }
    }

    private Optional<String> follow(Task task, boolean planned) {
        ElasticGang gang = gangs.get(task.getJobUid());
        if (gang == null || !gang.group().getName().equals(task.getGroup())) {
            return Optional.empty();
        }
        if (MEMBER.contains(task.getState())) {
            gang.nodes().put(task.getIndex(), task.getNode());
            return Optional.empty();
        }
        boolean first = gang.keeps(task);
        boolean leaves = gang.nodes().remove(task.getIndex()) != null && task.getLeaving();
        boolean withSlice = leaves && task.getReason().contains(BrokenSlices.REASON);
        if (withSlice) {
            seen.accept("broken-slice-released");
        }
        return (withSlice && !planned) || (leaves && first)
                ? Optional.of("task " + task.getIndex() + " left the job " + task.getJobUid()
                        + (first ? " as its first task: " : " without a plan: ") + task.getReason())
                : Optional.empty();
    }
}
