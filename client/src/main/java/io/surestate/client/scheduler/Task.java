package io.surestate.client.scheduler;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One task of a pending job. */
public final class Task {
    static final int WHOLE = 1_000;

    private final PendingJob job;
    private final TaskGroup group;
    private final int index;
    private final long deviceMilli;

    private final TaskGroup shape;

    Task(PendingJob job, TaskGroup group, TaskGroup shape, int index) {
        this.shape = shape;
        this.job = job;
        this.group = group;
        this.index = index;
        this.deviceMilli = group.getResources().getDevicesList().stream()
                .mapToLong(request -> (long) request.getCount() * share(request))
                .sum();
    }

    static int share(DeviceRequest request) {
        return request.getShareMilli() == 0 ? WHOLE : request.getShareMilli();
    }

    /** Whether the group requests something that only the built-in placer assigns. */
    static boolean isBuiltinOnly(TaskGroup group) {
        Resources request = group.getResources();
        return group.getExclusive()
                || request.getNetworkBitsPerSecond() > 0
                || request.getCountablesCount() > 0
                || request.getStorageBytes() > 0
                || request.getNumaAligned()
                || request.getDeviceLinkBitsPerSecond() > 0
                || request.getPooledMemoryBytes() > 0
                || request.getPooledStorageBytes() > 0
                || request.hasSharedVolume()
                || request.getExpansionMemoryBytes() > 0
                || request.getDevicesList().stream()
                        .anyMatch(one ->
                                one.getUnits() > 0 || !one.getDeviceClass().isEmpty());
    }

    static Set<String> levelsRequiredBy(Topology topology) {
        return Stream.of(topology.getWithin(), topology.getRequired() ? topology.getPack() : "")
                .filter(level -> !level.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Returns its group without what does not affect placement. */
    TaskGroup shape() {
        return shape;
    }

    public PendingJob job() {
        return job;
    }

    public TaskGroup group() {
        return group;
    }

    /** Its place in its group. */
    public int index() {
        return index;
    }

    /** Returns whether its elastic group can start without it. */
    public boolean optional() {
        return index >= GroupSize.min(group);
    }

    /** Returns the topology levels of which one domain must hold its whole group, by the group's own constraints. */
    public Set<String> requiredLevels() {
        return levelsRequiredBy(group.getTopology());
    }

    public long cpuMilli() {
        return group.getResources().getCpuMillicores();
    }

    public long memoryBytes() {
        return group.getResources().getMemoryBytes();
    }

    /** All its devices, in thousandths. */
    public long deviceMilli() {
        return deviceMilli;
    }
}
