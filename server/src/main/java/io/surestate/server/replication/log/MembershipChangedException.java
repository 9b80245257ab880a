package io.surestate.server.replication.log;

/** A server cannot be repaired with a snapshot, because the cluster has other voters than it knows. */
public final class MembershipChangedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MembershipChangedException(String message) {
        super(message, null, false, false);
    }
}
