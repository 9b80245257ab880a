package io.surestate.server.replication.log;

/** The log on disk is corrupt; entries that this server acknowledged may be lost. */
public final class DamagedLogException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DamagedLogException(String message) {
        super(message, null, false, false);
    }
}
