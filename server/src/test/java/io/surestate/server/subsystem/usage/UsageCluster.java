package io.surestate.server.subsystem.usage;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.Telemetry;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import java.util.HashMap;
import java.util.Map;

/** A leader with eight GPUs on each of two nodes, whose agents report the use that a test sets. */
final class UsageCluster {
    final BatchCluster cluster = new BatchCluster().gpuNode("n0", 8, "H100").gpuNode("n1", 8, "H100");
    final TelemetryCache telemetry = cluster.server.core().agents().telemetry();
    final LiveJobUsages live = new LiveJobUsages(telemetry);
    private final Map<Task, LiveUsage> reported = new HashMap<>();

    /** Each task holds two GPUs. */
    Job submit(String tenant, String name, int tasks) {
        return cluster.submit(tenant, name, spec -> {
            spec.getRetryBuilder().setMaxAttempts(2);
            spec.getGroupsBuilder(0)
                    .setCount(tasks)
                    .getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(2);
        });
    }

    void report(String job, int index, LiveUsage.Builder usage) {
        Task task = cluster.tasks(job).get(index);
        reported.put(task, usage.setAllocationId(task.getAllocationId()).build());
        telemetry.recordTelemetry(
                task.getNode(),
                Telemetry.getDefaultInstance(),
                reported.entrySet().stream()
                        .filter(entry -> entry.getKey().getNode().equals(task.getNode()))
                        .map(Map.Entry::getValue)
                        .toList());
    }

    static LiveUsage.Builder idle(long seconds) {
        return LiveUsage.newBuilder().setDeviceUseMilli(0).setIdleMillis(1_000 * seconds);
    }
}
