package io.surestate.statemachine.job;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.AllocationStates;
import io.surestate.statemachine.state.value.JobState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whose place in its tenant's guarantee a new allocation inherits. A restart in place, a spare or a migration hands the
 * places on. Growth and a start from the queue inherit none, which is the empty string here. No two allocations of one attempt get the
 * same place.
 */
public final class Seniorities {
    private Seniorities() {}

    /** Returns what the task hands on to its next allocation. One that leaves its gang gives its place up. */
    static String of(StateTransaction txn, Task task) {
        if (!txn.hasLevel(FeatureLevels.SENIORITY) || task.getLeaving()) {
            return "";
        }
        return task.getSeniority().isEmpty() ? task.getAllocationId() : task.getSeniority();
    }

    /** Returns what the task inherits with a copy of its last allocation or of a spare. */
    static String ofCopy(StateTransaction txn, Allocation original, Task task) {
        if (!txn.hasLevel(FeatureLevels.SENIORITY)) {
            return "";
        }
        String own = of(txn, task);
        boolean isGone = own.isEmpty()
                || (AllocationStates.isSpare(original)
                        && txn.state().nominatedFor(task.getJobUid()).stream()
                                .anyMatch(other -> other.getSeniority().equals(own)));
        return isGone ? AllocationStates.seniority(original) : own;
    }

    /** Returns what each placement inherits. The job must still have the spares and nominations that the plan gives up as a whole. */
    public static List<String> ofPlan(StateTransaction txn, JobEntry entry, GangPlacement gang) {
        List<String> inherited = new ArrayList<>(Collections.nCopies(gang.getPlacementsCount(), ""));
        if (!txn.hasLevel(FeatureLevels.SENIORITY) || entry.state() == JobState.PENDING) {
            return inherited;
        }
        boolean grows = JobAllocations.runs(entry.job()) && gang.getMove().isEmpty();
        for (TaskGroup group : entry.job().getSpec().getGroupsList()) {
            List<Integer> tasks = positions(gang, group, false);
            NavigableSet<String> open = openPlaces(txn, entry, group);
            for (int at : tasks) {
                entry.task(group.getName(), gang.getPlacements(at).getIndex())
                        .filter(task -> !grows || completesSlice(entry, group, task))
                        .map(task -> of(txn, task))
                        .filter(open::remove)
                        .ifPresent(own -> inherited.set(at, own));
            }
            if (!grows) {
                // An elastic group may get other indexes than it had.
                handOut(open, tasks, inherited);
                handOut(placesOfSpares(txn, entry, group), positions(gang, group, true), inherited);
            }
        }
        return inherited;
    }

    private static List<Integer> positions(GangPlacement gang, TaskGroup group, boolean ofSpares) {
        return IntStream.range(0, gang.getPlacementsCount())
                .filter(at -> {
                    Placement placement = gang.getPlacements(at);
                    return placement.getGroup().equals(group.getName())
                            && GroupSize.isSpare(group, placement.getIndex()) == ofSpares;
                })
                .boxed()
                .toList();
    }

    private static NavigableSet<String> openPlaces(StateTransaction txn, JobEntry entry, TaskGroup group) {
        NavigableSet<String> open = new TreeSet<>();
        entry.tasks().stream()
                .filter(task -> task.getGroup().equals(group.getName()))
                .filter(task -> !(entry.state().restartsInPlace()
                        && GroupSize.independent(group)
                        && !task.getNode().isEmpty()))
                .forEach(task -> open.add(of(txn, task)));
        open.remove("");
        if (entry.state().restartsInPlace()) {
            txn.state().nominatedFor(entry.job().getUid()).forEach(kept -> open.remove(kept.getSeniority()));
        }
        return open;
    }

    /** A gang that restarts in place keeps its spares, so they hand nothing on. */
    private static NavigableSet<String> placesOfSpares(StateTransaction txn, JobEntry entry, TaskGroup group) {
        NavigableSet<String> open = new TreeSet<>();
        if (!entry.state().restartsInPlace()) {
            String uid = entry.job().getUid();
            Stream.concat(
                            txn.state().sparesOf(uid).stream(),
                            txn.state().nominatedFor(uid).stream()
                                    .filter(one -> !one.getSeniority().isEmpty()))
                    .filter(one -> one.getTask().getGroup().equals(group.getName())
                            && GroupSize.isSpare(group, one.getTask().getIndex()))
                    .forEach(spare -> open.add(AllocationStates.seniority(spare)));
        }
        return open;
    }

    private static void handOut(NavigableSet<String> open, List<Integer> positions, List<String> inherited) {
        for (int at : positions) {
            if (inherited.get(at).isEmpty()) {
                inherited.set(at, Objects.requireNonNullElse(open.pollFirst(), ""));
            }
        }
    }

    /** Whether the rest of the task's slice still runs, so that the task is a replacement. */
    private static boolean completesSlice(JobEntry entry, TaskGroup group, Task task) {
        int size = group.getTopology().getSliceTasks();
        if (size <= 1 || task.getSeniority().isEmpty()) {
            return false;
        }
        int first = task.getIndex() / size * size;
        return IntStream.range(first, first + size)
                .boxed()
                .flatMap(index -> entry.task(group.getName(), index).stream())
                .anyMatch(ElasticMembership::stays);
    }

    /** Gives up the places of the tasks without an allocation, when the job returns to the queue or starts without them. */
    static void forget(StateTransaction txn, String uid) {
        for (Task task : txn.state().job(uid).orElseThrow().tasks()) {
            if (task.getState() == TaskState.TASK_STATE_PENDING
                    && !task.getSeniority().isEmpty()) {
                txn.put(task.toBuilder().clearSeniority());
            }
        }
    }
}
