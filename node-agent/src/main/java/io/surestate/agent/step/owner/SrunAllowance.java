package io.surestate.agent.step.owner;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Raises the memory limit of a task for as long as it has many sruns, so that a task farm needs to ask only for what its tasks use. The
 * allowance comes out of the memory that the node does not allocate. Not thread-safe.
 */
public final class SrunAllowance {
    /** A waiting srun is a shell, and that of a running step is Perl. The kernel's memory is included. */
    private static final long SRUN_BYTES = 256 << 10;

    private static final long RUNNING_BYTES = 2 << 20;

    /** The allowance is a multiple of this, so a job with few steps has exactly the limit that it has asked for. */
    private static final long UNIT_BYTES = 32 << 20;

    private static final long TASK_BYTES_MAX = 1L << 30;

    private final LongSupplier nodeBytesMax;
    private final Limits limits;
    private final Map<String, Long> given = new HashMap<>();

    /** Sets the limits of tasks. */
    public interface Limits {
        /** Lets a task use so much beyond what it holds. */
        void extend(String allocationId, long bytes) throws IOException;
    }

    public SrunAllowance(LongSupplier nodeBytesMax, Limits limits) {
        this.nodeBytesMax = nodeBytesMax;
        this.limits = limits;
    }

    void update(String allocationId, int sruns, int running) throws IOException {
        long before = given.getOrDefault(allocationId, 0L);
        long bytes = inUnits(Math.min(TASK_BYTES_MAX, sruns * SRUN_BYTES + running * RUNNING_BYTES));
        if (bytes > before) {
            long left = nodeBytesMax.getAsLong()
                    - given.values().stream().mapToLong(Long::longValue).sum();
            bytes = Math.min(bytes, before + inUnits(Math.max(0, left)));
        }
        if (bytes != before) {
            limits.extend(allocationId, bytes);
            given.put(allocationId, bytes);
        }
    }

    /** Has the next update set the limit of a task to which the previous agent may have given any allowance. */
    void recover(String allocationId) {
        given.put(allocationId, 1L);
    }

    void forget(String allocationId) {
        given.remove(allocationId);
    }

    private static long inUnits(long bytes) {
        return bytes - bytes % UNIT_BYTES;
    }
}
