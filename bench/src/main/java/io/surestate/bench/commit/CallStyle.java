package io.surestate.bench.commit;

/** How a load uses the Java client. */
public enum CallStyle {
    /** Asynchronous stubs on the client's channel, which puts concurrent commands on one stream. */
    STUBS("stubs"),
    /** A thread for each command in flight calls {@code ClusterClient.call}, which also acknowledges the outcomes. */
    THREADS("threads"),
    /** Asynchronous stubs that make a unary call for each command, as a client without a library does. */
    UNARY("unary calls");

    private final String label;

    CallStyle(String label) {
        this.label = label;
    }

    @Override
    public String toString() {
        return label;
    }
}
