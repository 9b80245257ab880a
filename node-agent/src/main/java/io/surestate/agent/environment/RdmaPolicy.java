package io.surestate.agent.environment;

/** Which tasks may use the node's RDMA adapters. A task without the node's network never may. */
public enum RdmaPolicy {
    /** All, except that a task of an isolated job must ask with {@code network: RDMA}, as RDMA bypasses its packet filter. */
    AUTO,
    /** All, also those of isolated jobs. */
    ALWAYS,
    /** Those with {@code network: RDMA}, and only the adapters whose bandwidth they hold. */
    REQUESTED,
    NEVER
}
