package io.surestate.scheduler.virtual;

import io.surestate.api.v1.ErrorCode;

/** The state machine refused a simulated command: an unexpected conflict, or a cluster limit. */
public final class ClusterRefusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    public ClusterRefusal(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    /** Returns the code of the refusal. */
    public ErrorCode code() {
        return code;
    }
}
