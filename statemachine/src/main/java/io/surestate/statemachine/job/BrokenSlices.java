package io.surestate.statemachine.job;

import io.surestate.api.GroupSize;
import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.ShrinkOrder;
import io.surestate.statemachine.state.value.JobState;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Handles the slices of a running elastic gang that have lost tasks. The scheduler gets some time to replace those in the slice's
 * domain. Then the rest of the slice may leave, so that it can join again as a whole in any domain. The scheduler decides when, except
 * at feature level 12, where it leaves at once.
 */
public final class BrokenSlices {
    /** This is why the rest of a slice leaves. */
    public static final String REASON = "its slice has lost a task";

    private BrokenSlices() {}

    /** Begins the wait if the slice of this task runs on without it. An external scheduler keeps its slices itself. */
    static void watch(StateTransaction txn, JobEdit edit, Task gone) {
        JobEntry entry = entry(txn, gone.getJobUid());
        TaskGroup group = entry.group(gone.getGroup()).orElseThrow();
        if (txn.hasLevel(FeatureLevels.SHRINK_BY_DOMAIN)
                && group.getTopology().getSliceTasks() > 1
                && entry.job().getSpec().getScheduler().equals(Names.SCHEDULER_DEFAULT)
                && tasks(entry, group, GroupSize.slice(group, gone.getIndex())).anyMatch(ElasticMembership::stays)) {
            edit.status().setSliceWaitUntilMillis(txn.timeMillis() + JobLimits.BROKEN_SLICE_WAIT_MILLIS);
        }
    }

    /** Returns when the wait ends. */
    static long dueMillis(Job job) {
        long until = job.getStatus().getSliceWaitUntilMillis();
        return until != 0 && JobState.of(job) == JobState.RUNNING ? until : JobTimers.NEVER;
    }

    /**
     * A broken slice whose wait is over.
     *
     * @param canLeave whether the gang can go on without it, and without the slices before it in the list
     */
    public record Slice(TaskGroup group, int number, boolean canLeave) {
        /** Returns whether this task or spare belongs to the slice. */
        public boolean has(String groupName, int index) {
            return groupName.equals(group.getName()) && GroupSize.slice(group, index) == number;
        }
    }

    /** Returns the broken slices of a running gang that have waited in vain, in the {@link ShrinkOrder}. */
    public static List<Slice> overdue(ClusterState state, JobEntry entry, long clusterMillis) {
        long until = entry.job().getStatus().getSliceWaitUntilMillis();
        boolean onRequest = state.meta().getFeatureLevel() >= FeatureLevels.BROKEN_SLICES_STAY;
        // At feature level 12, a slice that could not leave shows in the next wait, which is longer than a first one.
        boolean waited = (onRequest && until == 0) || until - clusterMillis > JobLimits.BROKEN_SLICE_WAIT_MILLIS;
        if (!waited || entry.state() != JobState.RUNNING) {
            return List.of();
        }
        return entry.job().getSpec().getGroupsList().stream()
                .filter(group -> group.getTopology().getSliceTasks() > 1 && ElasticMembership.canShrink(entry, group))
                .flatMap(group -> broken(state, entry, group).stream())
                .toList();
    }

    private static List<Slice> broken(ClusterState state, JobEntry entry, TaskGroup group) {
        NavigableMap<Integer, String> nodes = ElasticMembership.nodes(entry, group);
        boolean severalDomains = spansDomains(state, group, nodes);
        long margin = (long) nodes.size() - GroupSize.min(group);
        List<Slice> broken = new ArrayList<>();
        for (int slice : ShrinkOrder.of(state, group, nodes)) {
            if (tasks(entry, group, slice).anyMatch(task -> task.getState() == TaskState.TASK_STATE_PENDING)) {
                long rest = tasks(entry, group, slice)
                        .filter(ElasticMembership::stays)
                        .count();
                boolean canLeave =
                        severalDomains && slice != GroupSize.slice(group, nodes.firstKey()) && rest <= margin;
                margin -= canLeave ? rest : 0;
                broken.add(new Slice(group, slice, canLeave));
            }
        }
        return broken;
    }

    /** Returns whether the gang runs on with an elastic group whose whole slices have less than its minimum. */
    public static boolean leaveTooFew(JobEntry entry) {
        return entry.state() == JobState.RUNNING
                && entry.job().getSpec().getGroupsList().stream()
                        .filter(group ->
                                group.getTopology().getSliceTasks() > 1 && ElasticMembership.canShrink(entry, group))
                        .anyMatch(group -> tasksInWholeSlices(entry, group) < GroupSize.min(group));
    }

    private static long tasksInWholeSlices(JobEntry entry, TaskGroup group) {
        int size = group.getTopology().getSliceTasks();
        return size
                * IntStream.range(0, group.getCount() / size)
                        .filter(slice -> tasks(entry, group, slice).allMatch(ElasticMembership::stays))
                        .count();
    }

    /** Ends the wait. At feature level 12, another one begins if a broken slice has to stay, since the gang may yet grow. */
    public static void timeIsUp(StateTransaction txn, Job job) {
        boolean remains = false;
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            if (GroupSize.elastic(group) && group.getTopology().getSliceTasks() > 1) {
                remains |= !resolve(txn, job.getUid(), group);
            }
        }
        JobEdit edit = new JobEdit(txn, entry(txn, job.getUid()).job());
        boolean waitsAgain = remains && !txn.hasLevel(FeatureLevels.BROKEN_SLICES_STAY);
        edit.status()
                .setSliceWaitUntilMillis(waitsAgain ? txn.timeMillis() + JobLimits.REPLACEMENT_WAIT_MILLIS_MAX : 0);
        edit.commit();
    }

    /** Completes the group's broken slices from their spares or removes them, and returns whether none is left. */
    private static boolean resolve(StateTransaction txn, String uid, TaskGroup group) {
        NavigableMap<Integer, String> nodes = ElasticMembership.nodes(entry(txn, uid), group);
        boolean severalDomains = spansDomains(txn.state(), group, nodes);
        boolean resolved = true;
        for (int slice : ShrinkOrder.of(txn.state(), group, nodes)) {
            if (severalDomains && entry(txn, uid).count(TaskState.TASK_STATE_SUCCEEDED) == 0) {
                missing(txn, uid, group, slice).forEach(task -> SpareFailover.rejoin(txn, task, ""));
            }
            if (!missing(txn, uid, group, slice).isEmpty()) {
                // The other tasks meet at the first one, and might not survive it.
                resolved &= !txn.hasLevel(FeatureLevels.BROKEN_SLICES_STAY)
                        && severalDomains
                        && slice != GroupSize.slice(group, nodes.firstKey())
                        && remove(txn, uid, group, slice);
            }
        }
        return resolved;
    }

    private static boolean spansDomains(ClusterState state, TaskGroup group, NavigableMap<Integer, String> nodes) {
        return nodes.values().stream()
                        .map(node -> ShrinkOrder.domain(state, group, node))
                        .distinct()
                        .count()
                > 1;
    }

    private static boolean remove(StateTransaction txn, String uid, TaskGroup group, int slice) {
        List<Task> rest = tasks(entry(txn, uid), group, slice)
                .filter(ElasticMembership::stays)
                .toList();
        boolean left = Evacuation.leave(txn, rest, REASON);
        if (left) {
            SpareFailover.releaseOfSlice(txn, entry(txn, uid), rest.get(0));
        }
        return left;
    }

    private static List<Task> missing(StateTransaction txn, String uid, TaskGroup group, int slice) {
        return tasks(entry(txn, uid), group, slice)
                .filter(task -> task.getState() == TaskState.TASK_STATE_PENDING)
                .toList();
    }

    private static Stream<Task> tasks(JobEntry entry, TaskGroup group, int slice) {
        int size = group.getTopology().getSliceTasks();
        return IntStream.range(slice * size, (slice + 1) * size)
                .boxed()
                .flatMap(index -> entry.task(group.getName(), index).stream());
    }

    private static JobEntry entry(StateTransaction txn, String uid) {
        return txn.state().job(uid).orElseThrow();
    }
}
