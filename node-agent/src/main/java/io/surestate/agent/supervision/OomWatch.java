package io.surestate.agent.supervision;

import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.manifest.Quantity;
import java.util.Optional;

/** Detects OOM kills in a task's cgroup. The kernel keeps the count, so a restarted agent sees them too. Agent thread only. */
final class OomWatch {
    private static final long POLL_MILLIS = 500;

    private final Optional<ControlGroup> group;
    private final long limitBytes;
    private long nextPollMillis = Long.MIN_VALUE;
    private ControlGroup.Shortage shortage = ControlGroup.Shortage.NONE;

    /** @param limitBytes 0 = unlimited */
    OomWatch(Optional<ControlGroup> group, long limitBytes) {
        this.group = group;
        this.limitBytes = limitBytes;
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
        }
        return shortage == ControlGroup.Shortage.KILLED;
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
