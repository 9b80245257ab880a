package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.agent.cgroup.CgroupLimits;
import io.surestate.agent.cgroup.CpuTime;
import io.surestate.agent.discovery.CpuList;

/**
 * The cgroup of a container, a child of its task's. It repeats the task's limits, because programs such as Ray and the JVM
 * size themselves by what they find in {@code /sys/fs/cgroup}, where the parent is not visible.
 *
 * @param path relative to the kernel's hierarchies
 * @param unified whether it is a cgroup v2
 */
public record ContainerCgroup(String path, CgroupLimits limits, boolean unified) {
    /** Writes it into the {@code linux} object of a runtime configuration. */
    void applyTo(ObjectNode linux) {
        linux.put("cgroupsPath", "/" + path);
        if (limits.memoryBytes() > 0) {
            linux.withObject("/resources/memory").put("limit", limits.memoryBytes());
        }
        if (!limits.cores().isEmpty()) {
            linux.withObject("/resources/cpu").put("cpus", CpuList.format(limits.cores()));
        }
        if (limits.cpuMilli() > 0) {
            CpuTime time = CpuTime.of(limits.cpuMilli());
            linux.withObject("/resources/cpu").put("quota", time.quotaMicros()).put("period", time.periodMicros());
        }
        if (limits.processes() > 0) {
            linux.withObject("/resources/pids").put("limit", limits.processes());
        }
        if (unified) {
            // The kernel looks for this setting only up to the cgroup whose limit was reached, which is this one.
            linux.withObject("/resources/unified").put("memory.oom.group", "1");
        }
    }
}
