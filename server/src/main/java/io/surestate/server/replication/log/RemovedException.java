package io.surestate.server.replication.log;

/** This server was removed from the cluster. */
public final class RemovedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RemovedException(String serverId) {
        super(
                "server: " + serverId
                        + " was removed from the cluster (expected: to rejoin, an empty data directory and --join,"
                        + " then ssctl server add)",
                null,
                false,
                false);
    }
}
