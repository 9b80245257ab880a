package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Delays the growth of gangs that would lose more by restarts than they gain. A gang grows at once until a preemption has
 * followed a growth before that had paid off. From then on, resources are expected to stay free for as long again as they
 * have been, and the gang grows once that pays for the restart now and the one at the next preemption.
 *
 * <p>This is soft state, so under a new leader each gang grows at once again.  Not thread-safe.
 */
final class GrowthDelays {
    private static final int RESTARTS = 2;

    private final Map<String, History> byJob = new TreeMap<>();

    /** Holds what has happened to a gang since it last grew. */
    private static final class History {
        /** Maps each size to the time since which the gang could have had it. Larger sizes have later times. */
        final TreeMap<Integer, ClusterTime> possibleSince = new TreeMap<>();

        int size;
        int target;
        long allocatedMillis;
        ClusterTime paidOff = ClusterTime.ZERO;
        /** Tells whether a preemption explains why the gang has less than {@link #size}. */
        boolean preempted;

        boolean delayed;
    }

    /** Takes a plan's evictions, before it is committed. A gang that gives up a nomination loses no work. */
    void preempting(ClusterState state, List<GangPlacement> gangs, ClusterTime now) {
        gangs.stream()
                .flatMap(gang -> gang.getEvictionsList().stream())
                .map(Eviction::getAllocation)
                .flatMap(victim -> state.allocation(victim.getNode(), victim.getId()).stream())
                .filter(victim -> !AllocationStates.isNomination(victim))
                .flatMap(victim -> Stream.ofNullable(byJob.get(victim.getTask().getJobUid())))
                .forEach(history -> {
                    history.preempted = true;
                    history.delayed |= history.paidOff.isAfter(now);
                });
    }

    /** Records what a gang could add now, and returns from when it should, or {@link ClusterTime#NEVER}. */
    ClusterTime due(JobEntry entry, Optional<GangPlacement> possible, ClusterTime now) {
        Job job = entry.job();
        int size = size(entry);
        int gain = possible.map(placement -> gain(entry, placement)).orElse(0);
        History history = byJob.get(job.getUid());
        if (history == null || isOutdated(history, job, size)) {
            forget(job.getUid());
            return now;
        }
        history.size = size;
        history.preempted = false;
        NavigableMap<Integer, ClusterTime> atLeast = history.possibleSince.tailMap(size + gain, true);
        ClusterTime since = atLeast.values().stream().findFirst().orElse(now);
        atLeast.clear();
        history.possibleSince.put(size + gain, since);
        boolean addsIndependent = possible.stream()
                .flatMap(gang -> gang.getPlacementsList().stream())
                .anyMatch(task -> entry.isIndependent(task.getGroup()));
        if (!history.delayed || gain == 0 || addsIndependent) {
            return now;
        }
        ClusterTime due = history.possibleSince.tailMap(size, false).entrySet().stream()
                .map(larger -> larger.getValue().plus(RESTARTS * paybackMillis(job, size, larger.getKey() - size)))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        return now.max(due).plus(paybackMillis(job, size, gain)).isAfter(ClusterTime.expiryOf(job))
                ? ClusterTime.NEVER
                : due;
    }

    /** Nothing delays a resize that a user asks for, a new attempt, or the replacement of a lost task. */
    private static boolean isOutdated(History history, Job job, int size) {
        return history.target != target(job)
                || history.allocatedMillis != job.getStatus().getAllocatedMillis()
                || (size < history.size && !history.preempted)
                || job.getStatus().getSliceWaitUntilMillis() != 0;
    }

    void grown(JobEntry entry, GangPlacement placement, ClusterTime now) {
        Job job = entry.job();
        int gain = gain(entry, placement);
        if (gain > 0) {
            History history = byJob.computeIfAbsent(job.getUid(), first -> new History());
            history.possibleSince.clear();
            history.size = size(entry) + gain;
            history.target = target(job);
            history.allocatedMillis = job.getStatus().getAllocatedMillis();
            history.paidOff = now.plus(RESTARTS * paybackMillis(job, size(entry), gain));
        }
    }

    /** Returns whether the gang waits before it grows. */
    boolean isDelayed(String uid) {
        History history = byJob.get(uid);
        return history != null && history.delayed;
    }

    void forget(String uid) {
        byJob.remove(uid);
    }

    /** Returns how long the further tasks take to make up for one pause of the others. */
    private static long paybackMillis(Job job, int size, int gain) {
        return JobFacts.restartMillis(job.getSpec()) * size / gain;
    }

    private static int size(JobEntry entry) {
        return (int) entry.gangTasks().stream()
                .map(Task::getState)
                .filter(state -> state != TaskState.TASK_STATE_PENDING && state != TaskState.TASK_STATE_STOPPING)
                .count();
    }

    /** Spares and independent tasks join without a restart, and so do not count. */
    private static int gain(JobEntry entry, GangPlacement placement) {
        return (int) placement.getPlacementsList().stream()
                .filter(task -> !entry.isIndependent(task.getGroup()))
                .filter(task -> !GroupSize.isSpare(entry.group(task.getGroup()).orElseThrow(), task.getIndex()))
                .count();
    }

    private static int target(Job job) {
        return job.getSpec().getGroupsList().stream()
                .mapToInt(GroupSize::target)
                .sum();
    }
}
