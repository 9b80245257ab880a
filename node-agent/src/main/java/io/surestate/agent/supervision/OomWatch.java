package io.surestate.agent.supervision;

import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.manifest.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/** Detects OOM kills in a task's cgroup. The kernel keeps the count, so a restarted agent sees them too. Not thread-safe. */
final class OomWatch {
    private static final long POLL_MILLIS = 500;

    private final Optional<ControlGroup> group;
    private final long limitBytes;
    private final TaskDirectory directory;
    private long nextPollMillis = Long.MIN_VALUE;
    private ControlGroup.Shortage shortage;

    /** @param limitBytes 0 = unlimited */
    OomWatch(Optional<ControlGroup> group, long limitBytes, TaskDirectory directory) {
        this.group = group;
        this.limitBytes = limitBytes;
        this.directory = directory;
        this.shortage =
                Files.exists(directory.outOfMemoryMark()) ? ControlGroup.Shortage.KILLED : ControlGroup.Shortage.NONE;
    }

    /** As {@link #killed}, but reads the cgroup only twice a second. */
    boolean poll(long nowMillis) {
        if (nowMillis < nextPollMillis) {
            return shortage == ControlGroup.Shortage.KILLED;
        }
        nextPollMillis = nowMillis + POLL_MILLIS;
        return killed();
    }

    /** Whether the kernel has killed any process of the task. */
    boolean killed() {
        if (shortage != ControlGroup.Shortage.KILLED && group.isPresent()) {
            shortage = group.get().shortage();
            if (shortage == ControlGroup.Shortage.KILLED) {
                mark();
            }
        }
        return shortage == ControlGroup.Shortage.KILLED;
    }

    private void mark() {
        try {
            directory.mark(directory.outOfMemoryMark());
        } catch (IOException diskFull) {
            // The cgroup has the count until the next boot.
        }
    }

    /** Whether, at the last reading, the task had been killed by the kernel or had nothing left to reclaim. */
    boolean exhausted() {
        return shortage != ControlGroup.Shortage.NONE;
    }

    /** What the last reading adds to "killed by signal 9". */
    String detail() {
        return switch (shortage) {
            case KILLED ->
                ": out of memory ("
                        + (limitBytes > 0
                                ? "limit: " + Quantity.formatBytes(limitBytes)
                                : "on the node; the task has no limit")
                        + peak() + ")";
            case MET ->
                ", after it had used all of the " + Quantity.formatBytes(limitBytes) + " of memory that it holds";
            case NONE -> "";
        };
    }

    private String peak() {
        long mebibytes = Math.round(group.map(ControlGroup::peakMemoryBytes).orElse(0L) / (double) (1 << 20));
        return mebibytes == 0 ? "" : ", peak: " + Quantity.formatBytes(mebibytes << 20);
    }
}
