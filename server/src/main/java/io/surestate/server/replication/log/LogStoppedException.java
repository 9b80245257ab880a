package io.surestate.server.replication.log;

/** This server has a fatal error with its log; the message says why and what to do. */
public final class LogStoppedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LogStoppedException(String message) {
        super(message, null, false, false);
    }
}
