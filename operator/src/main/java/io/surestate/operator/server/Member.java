package io.surestate.operator.server;

import io.surestate.api.v1.ServerRole;

/**
 * One ordinal of the StatefulSet, as Kubernetes and the cluster see it.
 *
 * @param role what the server says of itself; UNREACHABLE if it does not answer
 * @param voter whether the leader counts it; false if there is no leader
 * @param caughtUp whether it has applied nearly all that the leader has
 * @param outdated whether its pod is from an older template
 */
record Member(
        int ordinal, PodState pod, boolean outdated, Volume volume, ServerRole role, boolean voter, boolean caughtUp) {
    enum PodState {
        /** There is none, or it is being deleted. */
        ABSENT,
        NOT_READY,
        READY
    }

    enum Volume {
        ABSENT,
        IN_USE,
        /** Its claim is annotated for replacement, or is being deleted. */
        TO_REPLACE
    }

    boolean leads() {
        return role == ServerRole.SERVER_ROLE_LEADER;
    }

    /** Whether it counts towards the quorum now. */
    boolean healthy() {
        return voter && pod != PodState.ABSENT && caughtUp && (leads() || role == ServerRole.SERVER_ROLE_FOLLOWER);
    }

    /** Whether both the operator and its kubelet find it down, so that a restart costs nothing. */
    boolean down() {
        return role == ServerRole.SERVER_ROLE_UNREACHABLE && pod == PodState.NOT_READY;
    }

    /** Whether it runs on an empty volume. */
    boolean empty() {
        return role == ServerRole.SERVER_ROLE_WAITING;
    }
}
