package io.surestate.agent.cgroup;

import io.surestate.agent.cgroup.ControlGroup.Shortage;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A task's cgroup of the v1 memory controller. Source: Linux, Documentation/admin-guide/cgroup-v1/memory.rst. Stateless. */
record MemoryV1(Path directory) {
    private static final String MEMORY_AND_SWAP = "memory.memsw.limit_in_bytes";

    /** @param limitBytes 0 = unlimited; the cgroup still counts the kills of a node that is out of memory */
    void create(long limitBytes) throws IOException {
        if (Files.isDirectory(directory)) {
            // The kernel refuses a memory limit above this one.
            GroupDirectory.setIfSupported(directory, MEMORY_AND_SWAP, "-1");
        }
        Files.createDirectories(directory);
        if (limitBytes > 0) {
            setLimit(limitBytes);
            // Prevents swapping at the limit on kernels without swap accounting too.
            GroupDirectory.setIfSupported(directory, "memory.swappiness", "0");
        }
    }

    /** The kernel refuses a limit below what the task uses. */
    void setLimit(long limitBytes) throws IOException {
        GroupDirectory.setIfSupported(directory, MEMORY_AND_SWAP, "-1");
        GroupDirectory.set(directory, "memory.limit_in_bytes", Long.toString(limitBytes));
        GroupDirectory.setIfSupported(directory, MEMORY_AND_SWAP, Long.toString(limitBytes));
    }

    Shortage shortage() {
        return hasOomKill(directory) ? Shortage.KILLED : Shortage.NONE;
    }

    /** A kill is counted only in the victim's own cgroup, which for a container is a child. */
    private static boolean hasOomKill(Path cgroup) {
        try {
            return GroupDirectory.count(cgroup, "memory.oom_control", "oom_kill") > 0
                    || GroupDirectory.children(cgroup).stream().anyMatch(MemoryV1::hasOomKill);
        } catch (IOException | DirectoryIteratorException removed) {
            return false;
        }
    }
}
