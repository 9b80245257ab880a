package io.surestate.server.replication.divergence;

/** This server's state differs from that of a majority, so it must not serve. */
public final class DivergedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public DivergedException(String finding) {
        super(finding);
    }
}
