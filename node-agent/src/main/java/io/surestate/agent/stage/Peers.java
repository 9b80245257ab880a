package io.surestate.agent.stage;

/** The tasks of this node by allocation id, for a stage that serves several tasks at once. */
public interface Peers {
    /** Whether the task waits or runs, and is not being stopped. */
    boolean isActive(String allocationId);

    /** Whether this agent has stopped the task. */
    boolean wasStopped(String allocationId);

    /** Stops the task, with its own grace period. */
    void stop(String allocationId);
}
