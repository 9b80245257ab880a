package io.surestate.agent.host;

import java.io.IOException;
import java.nio.file.AccessDeniedException;

/** A failure whose message is written for users. */
public abstract class ExplainedException extends IOException {
    private static final long serialVersionUID = 1L;

    protected ExplainedException(String message) {
        super(message);
    }

    /** Returns the message of any failure, preceded by its class unless the message is written for users. */
    public static String explain(Throwable failure) {
        boolean plain = failure instanceof ExplainedException
                || (failure instanceof AccessDeniedException denied && denied.getReason() != null)
                || failure.getClass() == IOException.class;
        return plain && failure.getMessage() != null ? failure.getMessage() : failure.toString();
    }
}
