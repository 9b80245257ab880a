package io.surestate.agent.process;

/** What keeps a task from opening devices that it does not hold. */
enum Confinement {
    NONE,
    CGROUP,
    CONTAINER
}
