package io.surestate.server.subsystem.usage;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.LiveTaskUsage;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.server.subsystem.sums.AllocationUsages;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;

/** Joins the tasks of a live job with what their agents report. Thread-safe. */
record LiveJobUsages(TelemetryCache telemetry) {
    /** Empty unless a task of the job runs. */
    Optional<LiveJobUsage> of(ClusterState state, JobEntry entry) {
        if (entry.count(TaskState.TASK_STATE_RUNNING) == 0) {
            return Optional.empty();
        }
        List<LiveTaskUsage> tasks = entry.tasks().stream()
                .flatMap(task ->
                        state.allocation(task.getNode(), task.getAllocationId()).map(held -> of(task, held)).stream())
                .toList();
        Job job = entry.job();
        LiveJobUsage.Builder usage = LiveJobUsage.newBuilder()
                .setUid(job.getUid())
                .setName(job.getName())
                .setTenant(job.getTenant())
                .setDevicesMilli(
                        tasks.stream().mapToLong(LiveTaskUsage::getDevicesMilli).sum())
                .addAllTasks(tasks);
        if (tasks.stream().anyMatch(LiveTaskUsage::hasUsage)) {
            usage.setUsage(sum(tasks));
        }
        return Optional.of(usage.build());
    }

    private LiveTaskUsage of(Task task, Allocation held) {
        LiveTaskUsage.Builder usage = LiveTaskUsage.newBuilder()
                .setGroup(task.getGroup())
                .setIndex(task.getIndex())
                .setNode(task.getNode())
                .setDevicesMilli(AllocationUsages.devicesMilli(held));
        telemetry.usage(held.getNode(), held.getId()).ifPresent(usage::setUsage);
        return usage.build();
    }

    private static LiveUsage sum(List<LiveTaskUsage> tasks) {
        LiveUsage.Builder sum = LiveUsage.newBuilder()
                .setCpuMillicores(tasks.stream()
                        .mapToLong(task -> task.getUsage().getCpuMillicores())
                        .sum())
                .setMemoryBytes(tasks.stream()
                        .mapToLong(task -> task.getUsage().getMemoryBytes())
                        .sum());
        List<LiveTaskUsage> holders =
                tasks.stream().filter(task -> task.getDevicesMilli() > 0).toList();
        if (!holders.isEmpty()
                && holders.stream().allMatch(task -> task.getUsage().hasDeviceUseMilli())) {
            long held =
                    holders.stream().mapToLong(LiveTaskUsage::getDevicesMilli).sum();
            long used = holders.stream()
                    .mapToLong(task -> task.getDevicesMilli() * task.getUsage().getDeviceUseMilli())
                    .sum();
            sum.setDeviceUseMilli((int) (used / held))
                    .setIdleMillis(holders.stream()
                            .mapToLong(task -> task.getUsage().getIdleMillis())
                            .min()
                            .orElseThrow());
        }
        return sum.build();
    }
}
