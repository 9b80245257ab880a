package io.surestate.agent.power;

/**
 * A limit of the hardware that can be lowered.
 *
 * @param lowest 0 = it cannot be set, or the hardware names no minimum
 */
record Limit(long lowest, long value) {
    /** Prefixes of the ids of limits: by UUID and by socket in watts, and by core in kHz. */
    static final String GPU = "gpu:";

    static final String PACKAGE = "package:";
    static final String CORE = "core:";
}
