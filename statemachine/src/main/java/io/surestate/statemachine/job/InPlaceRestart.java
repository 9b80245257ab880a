package io.surestate.statemachine.job;

import io.surestate.api.GroupSize;
import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.RestartStatus;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Keeps the allocations of a failed gang with checkpoints, saved state or independent tasks beside it, as nominations for its next attempt. They are bound once every old task
 * is released, the backoff is over, and spares or the scheduler have replaced what is lost or suspect.
 */
public final class InPlaceRestart {

    private InPlaceRestart() {}

    /**
     * Nominates the allocations of a gang that was just stopped.
     *
     * @param suspects nodes to replace even though they are usable
     * @return false if the gang does not restart in place; nothing changed then
     */
    static boolean begin(StateTransaction txn, String uid, Collection<String> suspects) {
        JobEntry entry = entry(txn, uid);
        if (!isEligible(txn, entry.job())) {
            return false;
        }
        StateTransaction branch = txn.branch();
        JobEdit edit = new JobEdit(branch, entry.job());
        edit.transition(JobTransition.KEEP_ALLOCATIONS).getRestartBuilder().addAllSuspectNodes(new TreeSet<>(suspects));
        if (txn.hasLevel(FeatureLevels.BOUNDED_RESTARTS)) {
            edit.status().setInPlaceSinceMillis(keptSince(entry.job()));
        }
        edit.commit();
        keep(branch, entry, released(txn));
        review(branch, uid, nomination -> false);
        boolean inPlace = entry(branch, uid).state().restartsInPlace();
        if (inPlace) {
            txn.take(branch);
            announce(txn, entry, suspects);
        }
        return inPlace;
    }

    /** Records which nodes the gang gives up, and why. */
    private static void announce(StateTransaction txn, JobEntry before, Collection<String> suspects) {
        String uid = before.job().getUid();
        Set<String> kept = new TreeSet<>();
        txn.state().nominatedFor(uid).forEach(nomination -> kept.add(nomination.getNode()));
        Set<String> replaced = new TreeSet<>();
        for (Task task : before.gangTasks()) {
            if (suspects.contains(task.getNode())) {
                replaced.add(task.getNode() + " (suspect)");
            } else if (!task.getNode().isEmpty() && !task.getLeaving() && !kept.contains(task.getNode())) {
                replaced.add(
                        task.getNode() + (task.getState() == TaskState.TASK_STATE_LOST ? " (lost)" : " (unusable)"));
            }
        }
        JobEdit edit = new JobEdit(txn, entry(txn, uid).job());
        edit.event(
                JobEventKind.JOB_EVENT_KIND_NOMINATED,
                Tasks.cut(
                        "restart in place" + (replaced.isEmpty() ? "" : ", replacing " + String.join(", ", replaced))));
        edit.commit();
    }

    private static void keep(StateTransaction txn, JobEntry entry, Map<String, Allocation> released) {
        for (Task task : entry.gangTasks()) {
            if (task.getState() != TaskState.TASK_STATE_LOST && !task.getLeaving()) {
                txn.state()
                        .allocation(task.getNode(), task.getAllocationId())
                        .or(() -> Optional.ofNullable(released.get(task.getAllocationId())))
                        .filter(allocation -> isUsable(txn, entry, allocation))
                        .ifPresent(allocation -> {
                            var _ = SpareFailover.nominate(txn, entry, task, allocation);
                        });
            }
        }
    }

    private static boolean isEligible(StateTransaction txn, Job job) {
        return txn.hasLevel(FeatureLevels.RESTART_IN_PLACE)
                && isEnabled(job.getSpec())
                && !job.getSpec().getHeld()
                && job.getStatus().getNotBeforeMillis() - txn.timeMillis() <= JobLimits.IN_PLACE_BACKOFF_MILLIS_MAX
                && !hasUsedItsTime(txn, job);
    }

    /** Returns whether the job would have reached its time limit by its next start, had it not failed since it left the queue. */
    private static boolean hasUsedItsTime(StateTransaction txn, Job job) {
        long limit = job.getSpec().getTimeLimitMillis();
        long nextStart = Math.max(txn.timeMillis(), job.getStatus().getNotBeforeMillis());
        return txn.hasLevel(FeatureLevels.BOUNDED_RESTARTS) && limit != 0 && nextStart - keptSince(job) >= limit;
    }

    /** Returns the cluster time from which the time limit counted in the attempt that came from the queue. */
    private static long keptSince(Job job) {
        JobStatus status = job.getStatus();
        if (status.getInPlaceSinceMillis() != 0) {
            return status.getInPlaceSinceMillis();
        }
        // Cluster time may begin at 0, which the field cannot tell from no time.
        return Math.max(
                1,
                status.getExpiresMillis() != 0
                        ? status.getExpiresMillis() - job.getSpec().getTimeLimitMillis()
                        : status.getAllocatedClusterMillis());
    }

    /** An external scheduler places each attempt itself. */
    public static boolean isEnabled(JobSpec spec) {
        return (spec.hasCheckpoint() || spec.hasSavesState() || GroupSize.hasIndependent(spec))
                && (spec.getScheduler().isEmpty() || spec.getScheduler().equals(Names.SCHEDULER_DEFAULT));
    }

    /** What this command has released so far, such as the allocation of the task that failed. */
    private static Map<String, Allocation> released(StateTransaction txn) {
        Map<String, Allocation> released = new TreeMap<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.AllocationRemoved removed) {
                released.put(removed.allocation().getId(), removed.allocation());
            }
        }
        return released;
    }

    static boolean isUsable(StateTransaction txn, JobEntry entry, Allocation allocation) {
        return SpareFailover.usable(txn, entry, allocation)
                && !ReservedNodes.isClosed(txn, entry.job(), allocation.getNode());
    }

    /** Gives the scheduler a moment to move a gang whose old tasks have ended off the nodes of a coming reservation. */
    static void offerMove(StateTransaction txn, JobEntry entry, JobEdit edit) {
        if (txn.hasLevel(FeatureLevels.STAYS_UNTIL_WINDOW)
                && entry.state().restartsInPlace()
                && ReservedNodes.areReachedBy(txn, entry.job())) {
            edit.status().getRestartBuilder().setMoveUntilMillis(txn.timeMillis() + JobLimits.SUSPECT_WAIT_MILLIS);
        }
    }

    /** Whether the job is complete and waits for neither its backoff nor a move, or does not restart in place. */
    public static boolean mayStart(Job job) {
        JobStatus status = job.getStatus();
        return !JobState.of(job).restartsInPlace()
                || (status.getRestart().getMissingTasks() == 0
                        && status.getRestart().getMoveUntilMillis() == 0
                        && status.getNotBeforeMillis() == 0);
    }

    /** Drops the nominations that have become useless, uses spares, and counts the tasks that are still missing. */
    public static void review(StateTransaction txn, String uid, Predicate<Allocation> useless) {
        txn.state().nominatedFor(uid).stream()
                .filter(useless)
                .toList()
                .forEach(nomination -> txn.release(nomination, "its node is unusable"));
        JobEntry entry = entry(txn, uid);
        int missing = 0;
        boolean replaceable = true;
        for (TaskGroup group : entry.job().getSpec().getGroupsList()) {
            if (GroupSize.independent(group)) {
                continue;
            }
            int lacks = complete(txn, entry, group);
            while (txn.hasLevel(FeatureLevels.MOVED_SLICES) && releaseBrokenSlices(txn, entry, group)) {
                lacks = complete(txn, entry, group);
            }
            missing += lacks;
            replaceable &= brokenSlices(txn, uid, group).isEmpty();
        }
        if ((txn.state().nominatedFor(uid).isEmpty() && !entry.runsIndependent())
                || !replaceable
                || entry.job().getSpec().getHeld()) {
            JobAllocations.withdraw(txn, uid, "the gang cannot restart in place");
        } else {
            record(txn, entry(txn, uid).job(), missing);
        }
    }

    /** Returns the nominations of each incomplete slice of an elastic group. It runs whole slices only, and needs no particular one. */
    private static List<List<Allocation>> brokenSlices(StateTransaction txn, String uid, TaskGroup group) {
        int size = group.getTopology().getSliceTasks();
        if (size == 0 || !GroupSize.elastic(group)) {
            return List.of();
        }
        Map<Integer, List<Allocation>> bySlice = new TreeMap<>();
        nominations(txn, uid, group)
                .forEach((index, one) -> bySlice.computeIfAbsent(index / size, first -> new ArrayList<>())
                        .add(one));
        return bySlice.values().stream().filter(slice -> slice.size() < size).toList();
    }

    /** Releases those slices with their spares, so that each can be placed again in any domain. Returns whether there were any. */
    private static boolean releaseBrokenSlices(StateTransaction txn, JobEntry entry, TaskGroup group) {
        List<List<Allocation>> broken = brokenSlices(txn, entry.job().getUid(), group);
        for (List<Allocation> slice : broken) {
            slice.forEach(one -> txn.release(one, "its slice has lost a task"));
            SpareFailover.releaseOfSlice(
                    txn,
                    entry,
                    entry.task(group.getName(), slice.get(0).getTask().getIndex())
                            .orElseThrow());
        }
        return !broken.isEmpty();
    }

    /** Fills the group's minimum from its spares, and returns how many tasks it still lacks. */
    private static int complete(StateTransaction txn, JobEntry entry, TaskGroup group) {
        Job job = entry.job();
        Map<Integer, Allocation> nominated = nominations(txn, job.getUid(), group);
        long healthy =
                nominated.values().stream().filter(one -> !isSuspect(job, one)).count();
        int lacks = (int) Math.max(0, GroupSize.min(group) - healthy);
        for (int index = 0; index < group.getCount() && lacks > 0; index++) {
            Optional<Allocation> present = Optional.ofNullable(nominated.get(index));
            if (present.filter(one -> !isSuspect(job, one)).isEmpty()
                    && useSpare(txn, entry, entry.task(group.getName(), index).orElseThrow(), present)) {
                lacks--;
            }
        }
        if (lacks == 0) {
            nominations(txn, job.getUid(), group).values().stream()
                    .filter(one -> isSuspect(job, one))
                    .forEach(one -> txn.release(one, "its node is suspect"));
        }
        return lacks;
    }

    private static boolean useSpare(StateTransaction txn, JobEntry entry, Task task, Optional<Allocation> replaced) {
        Optional<Allocation> spare = SpareFailover.sparesNear(
                        txn, entry, task, replaced.map(Allocation::getNode).orElse(task.getNode()))
                .filter(one -> !isSuspect(entry.job(), one) && isUsable(txn, entry, one))
                .findFirst();
        if (spare.isEmpty()) {
            return false;
        }
        StateTransaction branch = txn.branch();
        replaced.ifPresent(one -> branch.release(one, "its node is suspect"));
        SpareFailover.take(branch, task, spare.get());
        boolean nominated = SpareFailover.nominate(branch, entry, task, spare.get());
        if (nominated) {
            txn.take(branch);
        }
        return nominated;
    }

    /** Of the group's tasks, by index. */
    private static Map<Integer, Allocation> nominations(StateTransaction txn, String uid, TaskGroup group) {
        Map<Integer, Allocation> byIndex = new TreeMap<>();
        txn.state().nominatedFor(uid).stream()
                .filter(one -> one.getTask().getGroup().equals(group.getName()))
                .filter(one -> one.getTask().getIndex() < group.getCount())
                .forEach(one -> byIndex.put(one.getTask().getIndex(), one));
        return byIndex;
    }

    /** Whether the job keeps this nomination only until it has a replacement. */
    public static boolean isSuspect(Job job, Allocation nomination) {
        return job.getStatus().getRestart().getSuspectNodesList().contains(nomination.getNode());
    }

    /** The wait begins when the old tasks are gone, and a further loss does not prolong it. */
    private static void record(StateTransaction txn, Job job, int missing) {
        RestartStatus.Builder restart = job.getStatus().getRestart().toBuilder().setMissingTasks(missing);
        if (missing > 0 && restart.getWaitUntilMillis() == 0 && JobState.of(job) == JobState.NOMINATED_IN_PLACE) {
            long suspect = txn.state().nominatedFor(job.getUid()).stream()
                    .filter(one -> isSuspect(job, one))
                    .count();
            restart.setWaitUntilMillis(txn.timeMillis()
                    + (suspect >= missing ? JobLimits.SUSPECT_WAIT_MILLIS : JobLimits.REPLACEMENT_WAIT_MILLIS_MAX));
        }
        if (!restart.build().equals(job.getStatus().getRestart())) {
            JobEdit edit = new JobEdit(txn, job);
            edit.status().setRestart(restart);
            edit.commit();
        }
    }

    /** Handles the loss of a task that was being stopped. */
    static void alsoLost(StateTransaction txn, Task task) {
        review(
                txn,
                task.getJobUid(),
                nomination -> nomination.getNode().equals(task.getNode())
                        && nomination.getTask().getGroup().equals(task.getGroup())
                        && nomination.getTask().getIndex() == task.getIndex());
    }

    /** When the backoff or the wait for replacements ends, whichever is first. */
    static long dueMillis(Job job) {
        JobStatus status = job.getStatus();
        if (JobState.of(job) != JobState.NOMINATED_IN_PLACE) {
            return JobTimers.NEVER;
        }
        // A backoff that keeps the allocations is shorter than the wait.
        if (status.getNotBeforeMillis() != 0) {
            return status.getNotBeforeMillis();
        }
        RestartStatus restart = status.getRestart();
        if (restart.getMissingTasks() > 0) {
            return restart.getWaitUntilMillis();
        }
        return restart.getMoveUntilMillis() != 0 ? restart.getMoveUntilMillis() : JobTimers.NEVER;
    }

    /** Ends the backoff, or else the wait: the gang then uses its suspect and reserved nodes, or is requeued if they do not complete it. */
    public static void timeIsUp(StateTransaction txn, Job job) {
        JobEdit edit = new JobEdit(txn, job);
        if (job.getStatus().getNotBeforeMillis() != 0) {
            edit.status().clearNotBeforeMillis();
            edit.commit();
            return;
        }
        edit.status().getRestartBuilder().clearSuspectNodes().clearMoveUntilMillis();
        edit.commit();
        review(txn, job.getUid(), nomination -> false);
        if (!mayStart(entry(txn, job.getUid()).job())) {
            JobAllocations.withdraw(txn, job.getUid(), "no replacement was found in time");
        }
    }

    private static JobEntry entry(StateTransaction txn, String uid) {
        return txn.state().job(uid).orElseThrow();
    }
}
