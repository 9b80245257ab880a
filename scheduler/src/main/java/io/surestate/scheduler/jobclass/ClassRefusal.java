package io.surestate.scheduler.jobclass;

import io.surestate.api.v1.ErrorCode;

/** The classes of the cluster do not admit a job. The message names the rule and the way out. */
public final class ClassRefusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    ClassRefusal(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }
}
