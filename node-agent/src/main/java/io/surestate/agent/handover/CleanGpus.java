package io.surestate.agent.handover;

import io.surestate.manifest.hardware.DeviceMemory;

/** Says which memory keeps a GPU from its next task. */
public enum CleanGpus {
    /** Memory counts if no process owns it, and only on a GPU that had no other user when its task began. */
    AUTO,
    /** All memory counts, since tasks are the only users of the GPUs. */
    ALWAYS,
    OFF;

    /** The driver and its daemons use some hundred MiB of an idle GPU. */
    private static final long IDLE_BYTES_MAX = 1L << 30;

    /** Returns whether a task that begins on a GPU in this state answers for the memory that is taken after its end. */
    boolean applies(DeviceMemory before) {
        return this == ALWAYS || (this == AUTO && !before.desktop() && before.usedBytes() <= IDLE_BYTES_MAX);
    }

    /** Returns the memory that is left on a GPU without a task, or 0 if the GPU is clean. */
    long leftBytes(DeviceMemory after) {
        long bytes = this == ALWAYS ? after.usedBytes() : after.unownedBytes();
        return bytes > IDLE_BYTES_MAX ? bytes : 0;
    }
}
