package io.surestate.statemachine.resource;

/** An object that no cluster accepts. Has no stack trace: it is a response, not a bug. */
public final class InvalidResourceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidResourceException(String problem) {
        super(problem, null, false, false);
    }
}
