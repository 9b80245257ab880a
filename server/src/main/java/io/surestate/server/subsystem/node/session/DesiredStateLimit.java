package io.surestate.server.subsystem.node.session;

import com.google.protobuf.MessageLite;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.node.VolumeDeletions;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Gang;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Bounds the size of a desired state, in which each task repeats its group's command and environment. In a large one only the next
 * tasks to start keep those; the others are listed by their allocation, which is all that an agent needs to keep or stop them. Pure.
 */
final class DesiredStateLimit {
    private DesiredStateLimit() {}

    static DesiredState apply(DesiredState whole) {
        if (size(whole.getTasksList()) + size(whole.getGangsList()) <= AgentLimits.LAUNCH_BYTES_MAX
                && whole.getTasksCount() <= AgentLimits.TASKS_PER_NODE_MAX) {
            return whole;
        }
        DesiredState.Builder limited = DesiredState.newBuilder();
        List<DesiredTask> tasks = whole.getTasksList();
        addStarts(limited, first(tasks, task -> !task.getStarted() && !task.getStop()), whole.getGangsList());
        first(tasks, DesiredTask::getStop).forEach(task -> limited.addTasks(brief(task)));
        tasks.stream()
                .filter(task -> task.getStarted() && !task.getStop())
                .forEach(task -> limited.addTasks(brief(task)));
        return limited.build();
    }

    /** An agent takes no more; later ones move up as these start or end. */
    private static List<DesiredTask> first(List<DesiredTask> tasks, Predicate<DesiredTask> kind) {
        return tasks.stream().filter(kind).limit(AgentLimits.TASKS_PER_NODE_MAX).toList();
    }

    /** Oldest first, and always one; smaller tasks fill what is left, so that they do not wait behind a large job. */
    private static void addStarts(DesiredState.Builder limited, List<DesiredTask> starts, List<Gang> gangs) {
        Map<String, Gang> unsent = new HashMap<>();
        gangs.forEach(gang -> unsent.put(gang.getJobUid(), gang));
        long bytes = 0;
        for (DesiredTask task : starts) {
            String job = task.getAllocation().getTask().getJobUid();
            long more = (long) task.getSerializedSize()
                    + unsent.getOrDefault(job, Gang.getDefaultInstance()).getSerializedSize();
            if (bytes == 0 || bytes + more <= AgentLimits.LAUNCH_BYTES_MAX) {
                bytes += more;
                limited.addTasks(task);
                Optional.ofNullable(unsent.remove(job)).ifPresent(limited::addGangs);
            } else {
                limited.addTasks(brief(task));
            }
        }
    }

    /** Without a state in its allocation: agents of every version start only what is BOUND. */
    static DesiredTask brief(DesiredTask task) {
        Allocation allocation = task.getAllocation();
        DesiredTask.Builder brief = task.toBuilder()
                .clearGroup()
                .clearRank()
                .clearGang()
                .clearImages()
                .clearSecrets()
                .clearNetwork()
                .clearDevicePeers()
                .clearJobName()
                .clearDisplayName()
                .clearElement()
                .clearTimeLimitSignal()
                .clearTimeLimitMillis()
                .clearTenant()
                .setAllocation(Allocation.newBuilder()
                        .setId(allocation.getId())
                        .setEpoch(allocation.getEpoch())
                        .setAttachedBy(allocation.getAttachedBy())
                        .setTask(allocation.getTask()));
        if (VolumeDeletions.isOrder(allocation)) {
            brief.setTenant(task.getTenant()).getAllocationBuilder().addAllPooled(allocation.getPooledList());
        }
        if (allocation.hasPowerCap()) {
            // The agent would lift a cap that it no longer sees.
            brief.getAllocationBuilder().setClaim(allocation.getClaim()).setPowerCap(allocation.getPowerCap());
        }
        if (task.hasCheckpoint()) {
            brief.getCheckpointBuilder().clearWhere();
        }
        return brief.build();
    }

    /** The whole message may be larger than an int can say. */
    private static long size(List<? extends MessageLite> messages) {
        return messages.stream().mapToLong(MessageLite::getSerializedSize).sum();
    }
}
