package io.surestate.scheduler.failures;

import java.util.List;

/** Describes one attempt of a job. Its nodes are distinct. */
public record Attempt(String jobUid, String user, List<String> nodes, boolean failed) {
    /** Returns the same number for gangs whose sizes lie between the same powers of two. */
    int sizeClass() {
        return Integer.SIZE - Integer.numberOfLeadingZeros(nodes.size());
    }
}
