package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Lists the smallest steps with which the jobs of a cluster could get more. */
final class Takers {
    private Takers() {}

    static List<Taker> of(Model model) {
        List<Taker> takers = new ArrayList<>();
        for (Gang gang : model.gangs) {
            if (gang.isWaiting(model.now)) {
                takers.add(Taker.start(gang));
            } else if (gang.isBelowMinimum()) {
                replacement(gang, List.of()).slots().stream()
                        .filter(slot -> isOpen(gang, slot))
                        .limit(1)
                        .forEach(slot -> takers.add(new Taker(gang, Taker.Kind.REPLACEMENT, List.of(slot), List.of())));
            } else if (gang.isOwn() && gang.running() && !model.history.mayDelayGrowth(gang)) {
                for (TaskGroup group : gang.spec().getGroupsList()) {
                    addGrowth(model, gang, group, takers);
                    addSpares(gang, group, takers);
                }
            } else if (gang.isOwn()
                    && gang.status().getPhase() == JobPhase.JOB_PHASE_NOMINATED
                    && gang.status().getRestart().getMissingTasks() > 0) {
                addReplacements(gang, takers);
            }
        }
        return takers;
    }

    /** Adds the rest of each broken slice, its move, and one further part. */
    private static void addGrowth(Model model, Gang gang, TaskGroup group, List<Taker> takers) {
        int size = Slot.partSize(group);
        boolean further = false;
        for (int first = 0; first < group.getCount(); first += size) {
            int part = first / size;
            List<Slot> all = Slot.range(group, first, first + size);
            List<Held> held = gang.held().stream()
                    .filter(one -> one.slot().isIn(group) && one.slot().part() == part)
                    .toList();
            List<Slot> open = all.stream().filter(slot -> isOpen(gang, slot)).toList();
            long tasks = held.stream().filter(one -> !one.slot().isSpare()).count();
            if (open.isEmpty() || open.size() + tasks < size || (tasks == 0 && further)) {
                continue;
            }
            further |= tasks == 0;
            takers.add(new Taker(gang, Taker.Kind.GROWTH, open, List.of()));
            if (tasks > 0 && mayMove(model, gang, group, held.get(0), tasks)) {
                takers.add(new Taker(gang, Taker.Kind.MOVE, all, held));
            }
        }
    }

    /** A gang that is in one rack stays there. */
    private static boolean mayMove(Model model, Gang gang, TaskGroup group, Held ofSlice, long tasks) {
        List<Held> all = gang.tasks(group);
        return gang.status().getSliceWaitUntilMillis() <= model.now
                && gang.entry().count(TaskState.TASK_STATE_STOPPING) == 0
                && all.get(0).slot().part() != ofSlice.slot().part()
                && all.size() - tasks >= Slot.minimum(group)
                && Integer.bitCount(Held.racks(all)) > 1
                && ofSlice.slot().tie(gang.job()).contains("/");
    }

    private static boolean isOpen(Gang gang, Slot slot) {
        Task task = gang.entry().task(slot.group().getName(), slot.index()).orElseThrow();
        return task.getState() == TaskState.TASK_STATE_PENDING && !has(gang.held(), slot);
    }

    private static boolean has(List<Held> held, Slot slot) {
        return held.stream()
                .anyMatch(
                        one -> one.slot().index() == slot.index() && one.slot().isIn(slot.group()));
    }

    private static void addSpares(Gang gang, TaskGroup group, List<Taker> takers) {
        int slices = group.getTopology().getSliceTasks() == 0 ? 1 : group.getCount() / Slot.partSize(group);
        for (Slot spare : Slot.range(group, group.getCount(), group.getCount() + slices * group.getSpares())) {
            if (!has(gang.held(), spare)
                    && gang.tasks(group).stream()
                            .anyMatch(task -> !spare.isSliced() || task.slot().part() == spare.part())) {
                takers.add(new Taker(gang, Taker.Kind.SPARE, List.of(spare), List.of()));
            }
        }
    }

    /** Adds the missing tasks, and the same together with all that must share their racks. */
    private static void addReplacements(Gang gang, List<Taker> takers) {
        List<String> suspects = gang.status().getRestart().getSuspectNodesList();
        List<Held> suspect = gang.tasks().stream()
                .filter(held -> suspects.contains(held.host().name()))
                .toList();
        Taker inPlace = replacement(gang, suspect);
        takers.add(inPlace);
        Set<String> ties = new HashSet<>();
        inPlace.slots().forEach(slot -> ties.add(slot.tie(gang.job())));
        ties.remove("");
        if (!ties.isEmpty()) {
            takers.add(replacement(
                    gang,
                    gang.held().stream()
                            .filter(held -> suspect.contains(held)
                                    || ties.contains(held.slot().tie(gang.job())))
                            .toList()));
        }
    }

    private static Taker replacement(Gang gang, List<Held> givenUp) {
        List<Slot> slots = new ArrayList<>();
        for (TaskGroup group : gang.spec().getGroupsList()) {
            List<Held> kept = gang.tasks(group).stream()
                    .filter(held -> !givenUp.contains(held))
                    .toList();
            Slot.range(group, 0, group.getCount()).stream()
                    .filter(slot -> !has(kept, slot))
                    .limit(Math.max(0, Slot.minimum(group) - kept.size()))
                    .forEach(slots::add);
        }
        return new Taker(gang, Taker.Kind.REPLACEMENT, slots, givenUp);
    }
}
