package io.surestate.api.task;

import io.surestate.api.GroupSize;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.CheckpointHistory;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The checkpoint steps from which a gang can resume, as its agents last saw them. The state machine uses this, so a change needs a
 * feature level.
 *
 * @param steps are ascending
 * @param truncated whether the gang may have older steps too
 */
public record KeptSteps(List<Long> steps, boolean truncated) {
    /** Returns the steps that every member has, or in an elastic group at least its minimum. */
    public static KeptSteps of(Job job, List<Task> tasks) {
        CheckpointHistory history = job.getStatus().getCheckpointHistory();
        KeptSteps before = new KeptSteps(history.getKeptStepsList(), history.getTruncated());
        // A start sets the steps after the committed one aside.
        KeptSteps unreported = before.upTo(job.getStatus().getCheckpoint().getStep());
        Map<String, List<KeptSteps>> byGroup = new TreeMap<>();
        for (Task task : tasks) {
            if (!task.getNode().isEmpty() && !task.getLeaving()) {
                boolean reported = task.getKeptStepsCount() > 0 || task.getCheckpointStep() > 0;
                byGroup.computeIfAbsent(task.getGroup(), name -> new ArrayList<>())
                        .add(reported ? of(task) : unreported);
            }
        }
        List<KeptSteps> groups = job.getSpec().getGroupsList().stream()
                .filter(group -> !GroupSize.independent(group) && byGroup.containsKey(group.getName()))
                .map(group -> ofGroup(group, byGroup.getOrDefault(group.getName(), List.of())))
                .toList();
        return groups.isEmpty() ? before : shared(groups, groups.size());
    }

    /** Returns the steps of one member. */
    public static KeptSteps of(Task task) {
        return new KeptSteps(task.getKeptStepsList(), task.getKeptStepsCount() >= AgentLimits.KEPT_STEPS_MAX);
    }

    /** A member of an elastic group starts without a step of its own, so no agent would refuse a step that was never listed. */
    private static KeptSteps ofGroup(TaskGroup group, List<KeptSteps> members) {
        return group.getMinCount() > 0
                ? new KeptSteps(shared(members, group.getMinCount()).steps(), false)
                : shared(members, members.size());
    }

    private static KeptSteps shared(List<KeptSteps> all, int needed) {
        Map<Long, Integer> counts = new TreeMap<>();
        all.forEach(one -> one.steps().forEach(step -> counts.merge(step, 1, Integer::sum)));
        counts.values().removeIf(count -> count < needed);
        return new KeptSteps(
                counts.keySet().stream()
                        .skip(Math.max(0, counts.size() - AgentLimits.KEPT_STEPS_MAX))
                        .toList(),
                all.stream().allMatch(KeptSteps::truncated));
    }

    /** Leaves out the steps after this one. */
    public KeptSteps upTo(long last) {
        return new KeptSteps(steps.stream().filter(step -> step <= last).toList(), truncated);
    }

    /** Returns whether the step is listed or too old to be. Step 0 is the beginning, which needs no checkpoint. */
    public boolean mayHave(long step) {
        return step == 0 || steps.contains(step) || (truncated && step > 0 && (steps.isEmpty() || step < steps.get(0)));
    }

    /** Lists the steps for display. */
    public String text() {
        return (truncated && !steps.isEmpty() ? "..., " : "")
                + steps.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
