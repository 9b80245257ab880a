package io.surestate.agent.cgroup;

import io.surestate.agent.cgroup.ControlGroup.Shortage;
import io.surestate.agent.discovery.CpuList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A cgroup v2: one directory for all controllers. */
final class GroupV2 implements ControlGroup {
    private static final long WEIGHT_DEFAULT = 100;
    private static final long WEIGHT_MAX = 10_000;
    /** The keys of {@code memory.stat} that reclaim cannot lower without swap. */
    private static final List<String> UNRECLAIMABLE =
            List.of("anon", "shmem", "kernel_stack", "pagetables", "slab_unreclaimable", "sock");

    private final NodeCgroup nodeCgroup;
    private final Path directory;

    GroupV2(NodeCgroup nodeCgroup, String allocationId) {
        this.nodeCgroup = nodeCgroup;
        this.directory = nodeCgroup.directories(allocationId).firstEntry().getValue();
    }

    @Override
    public void create(CgroupLimits bounds) throws IOException {
        nodeCgroup.hold(() -> bind(bounds), this::remove);
    }

    private void bind(CgroupLimits bounds) throws IOException {
        Files.createDirectories(directory);
        if (!bounds.cores().isEmpty()) {
            GroupDirectory.set(directory, "cpuset.cpus", CpuList.format(bounds.cores()));
        }
        if (!bounds.numaNodes().isEmpty()) {
            GroupDirectory.set(directory, "cpuset.mems", CpuList.format(bounds.numaNodes()));
        }
        if (bounds.cpuMilli() > 0) {
            CpuTime time = CpuTime.of(bounds.cpuMilli());
            GroupDirectory.set(directory, "cpu.max", time.quotaMicros() + " " + time.periodMicros());
        }
        if (bounds.cpuWeightMilli() > 0) {
            GroupDirectory.set(
                    directory,
                    "cpu.weight",
                    Long.toString(Math.min(WEIGHT_MAX, Math.max(1, bounds.cpuWeightMilli() * WEIGHT_DEFAULT / 1_000))));
        }
        // The OOM killer kills all processes or none (Linux, Documentation/admin-guide/cgroup-v2.rst).
        GroupDirectory.setIfSupported(directory, "memory.oom.group", "1");
        if (bounds.memoryBytes() > 0) {
            GroupDirectory.set(directory, "memory.max", Long.toString(bounds.memoryBytes()));
            GroupDirectory.setIfSupported(directory, "memory.swap.max", "0");
        }
        if (bounds.processes() > 0) {
            GroupDirectory.set(directory, "pids.max", Long.toString(bounds.processes()));
        }
    }

    @Override
    public void setMemoryLimit(long bytes) throws IOException {
        GroupDirectory.set(directory, "memory.max", Long.toString(bytes));
    }

    @Override
    public List<Path> procsFiles() {
        return List.of(directory.resolve(GroupDirectory.PROCESSES));
    }

    @Override
    public String deviceFilter(List<DeviceNode> denied) {
        return DeviceFilter.denying(denied);
    }

    @Override
    public List<Long> processes() throws IOException {
        return GroupDirectory.processes(directory);
    }

    @Override
    public void blockForks() throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        if (Files.exists(directory.resolve("cgroup.kill"))) {
            GroupDirectory.set(directory, "cgroup.kill", "1");
        } else {
            GroupDirectory.set(directory, "pids.max", "0");
        }
    }

    @Override
    public Shortage shortage() {
        if (GroupDirectory.count(directory, "memory.events", "oom_kill") > 0) {
            return Shortage.KILLED;
        }
        return GroupDirectory.count(directory, "memory.events", "oom") > 0 ? Shortage.MET : Shortage.NONE;
    }

    @Override
    public boolean remove() {
        return GroupDirectory.remove(directory);
    }

    @Override
    public long peakMemoryBytes() {
        return GroupDirectory.number(directory, "memory.peak");
    }

    @Override
    public long unreclaimableBytes() {
        return UNRECLAIMABLE.stream()
                .mapToLong(key -> GroupDirectory.count(directory, "memory.stat", key))
                .sum();
    }

    @Override
    public long throttledMillis() {
        return GroupDirectory.largestCount(directory, "cpu.stat", "throttled_usec") / 1_000;
    }
}
