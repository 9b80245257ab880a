package io.surestate.command;

import io.surestate.api.step.SlotRange;
import java.io.IOException;
import java.util.List;

/** Locks bytes of the job's file of slots in the process of srun, so the kernel releases them however that ends. No method waits. */
public interface SlotLocks {
    /** Takes a shared lock on each range. Returns false if one is locked exclusively, and may then keep the others. */
    boolean lockShared(List<SlotRange> ranges) throws IOException;

    /** Takes exclusive locks on at most so many free bytes of the range, and returns their offsets in it. */
    List<Integer> lockFree(SlotRange range, int wanted) throws IOException;

    /** Releases the locks that lie within the range. */
    void unlock(SlotRange range) throws IOException;
}
