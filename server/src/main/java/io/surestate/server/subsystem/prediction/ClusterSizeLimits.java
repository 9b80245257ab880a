package io.surestate.server.subsystem.prediction;

import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.sizing.SizeLimits;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.statemachine.state.ClusterState;
import java.util.stream.Stream;

/** The bounds of learned sizes in one state of the cluster. */
record ClusterSizeLimits(ClusterState state, Feasibility feasibility) implements SizeLimits {
    /** While no node is registered. */
    private static final long CEILING_WITHOUT_NODES = 1L << 40;

    private static final long CEILING_MIN = 16L << 20;

    @Override
    public boolean fits(Job job) {
        Job.Builder asGranted = job.toBuilder();
        asGranted.getSpecBuilder().getGroupsBuilderList().forEach(TaskGroup.Builder::clearSizing);
        return feasibility.refusal(state, asGranted.build()).isEmpty() && ClassAdmission.allowsSize(state, job);
    }

    /** The largest node's memory, halved until all tasks fit with it. */
    @Override
    public long memoryCeiling(Job job) {
        long tasks = job.getSpec().getGroupsList().stream()
                .mapToLong(TaskGroup::getCount)
                .sum();
        long byQuota = state.policy().ancestry(job.getTenant()).stream()
                .mapToLong(tenant -> tenant.getMax().getMemoryBytes())
                .filter(bytes -> bytes > 0)
                .map(bytes -> Math.max(1, bytes / tasks))
                .min()
                .orElse(Long.MAX_VALUE);
        long largest = Math.min(
                byQuota,
                hardware()
                        .mapToLong(NodeSpec::getMemoryBytes)
                        .filter(bytes -> bytes > 0)
                        .max()
                        .orElse(CEILING_WITHOUT_NODES));
        if (!fits(withMemory(job, CEILING_MIN))) {
            return largest;
        }
        long ceiling = largest;
        while (ceiling > CEILING_MIN && !fits(withMemory(job, ceiling))) {
            ceiling /= 2;
        }
        return ceiling;
    }

    private static Job withMemory(Job job, long bytes) {
        Job.Builder sized = job.toBuilder();
        sized.getSpecBuilder().getGroupsBuilderList().stream()
                .map(TaskGroup.Builder::getResourcesBuilder)
                .filter(request ->
                        request.getMemoryBytes() == 0 && request.getAutoList().contains(AutoSize.AUTO_SIZE_MEMORY))
                .forEach(request -> request.setMemoryBytes(bytes));
        return sized.build();
    }

    @Override
    public long deviceMemoryBytes(DeviceKind kind) {
        return hardware()
                .flatMap(node -> node.getDevicesList().stream())
                .filter(device -> device.getKind() == kind && device.getParentPlusOne() == 0)
                .mapToLong(Device::getMemoryBytes)
                .min()
                .orElse(0);
    }

    private Stream<NodeSpec> hardware() {
        return state.nodes().stream().map(entry -> entry.node().getSpec());
    }
}
