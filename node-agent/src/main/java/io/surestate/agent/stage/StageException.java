package io.surestate.agent.stage;

import io.surestate.api.v1.EndCode;
import java.io.IOException;

/** A stage has failed in its prestart step. */
public final class StageException extends IOException {
    private static final long serialVersionUID = 1L;

    private final EndCode code;
    private final IOException failure;

    StageException(EndCode code, IOException failure) {
        super(failure.getMessage(), failure);
        this.code = code;
        this.failure = failure;
    }

    public EndCode code() {
        return code;
    }

    public IOException failure() {
        return failure;
    }
}
