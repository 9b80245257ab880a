package io.surestate.agent.cgroup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A handle on one allocation's cgroup, which may not exist yet. Stateless and thread-safe. */
public interface ControlGroup {
    /** The memory pressure that the kernel reports for a cgroup. */
    enum Shortage {
        NONE,
        /** It reached its limit with nothing left to reclaim. Only cgroup v2 tells that from reclaiming page cache. */
        MET,
        /** The OOM killer killed one of its processes. */
        KILLED
    }

    /**
     * Makes it and sets its bounds, whatever was there before.
     *
     * @throws IOException if the kernel refuses; what was made is removed
     */
    void create(CgroupLimits bounds) throws IOException;

    /** The {@code cgroup.procs} files to which a process writes {@code 0} to join. */
    List<Path> procsFiles();

    /**
     * The eBPF program, in hexadecimal, that denies these devices and that the launcher must attach before joining.
     * Empty if {@link #create} has denied them.
     */
    String deviceFilter(List<DeviceNode> denied);

    /** The PIDs in it and its child cgroups; none if it does not exist. */
    List<Long> processes() throws IOException;

    /** Blocks forks, and kills all its processes at once if the kernel supports that. */
    void blockForks() throws IOException;

    /** Changes the memory limit of a cgroup that exists. */
    void setMemoryLimit(long bytes) throws IOException;

    /** Its memory pressure so far. */
    Shortage shortage();

    /** The most memory that it has used; 0 if the kernel does not say. */
    long peakMemoryBytes();

    /** The memory that it has now and that the kernel cannot reclaim: anonymous pages, and files on a tmpfs. */
    long unreclaimableBytes();

    /** The time in which its CPU limit has kept it from running. */
    long throttledMillis();

    /** Removes it if nothing is inside. True = it is not there any more. */
    boolean remove();
}
