package io.surestate.scheduler.cluster.memory;

/** An event that voids the results which depend on it. {@link ChangeDetector} finds those of the state, and the queue reports the others. */
public enum Change {
    /** A node was added or removed. */
    NODE(Dependency.HARDWARE),
    NODE_SPEC(Dependency.HARDWARE),
    REGISTRATION(Dependency.HARDWARE),
    ATTESTATION(Dependency.HARDWARE),
    COUNTABLES(Dependency.HARDWARE),
    /** A power budget or a fabric pool was defined. */
    DOMAINS(Dependency.HARDWARE),
    POOLS(Dependency.HARDWARE),

    /** The tenants or the advance reservations have changed. */
    POLICY(Dependency.INVENTORY),
    ACCELERATORS(Dependency.INVENTORY),
    JOB_CLASSES(Dependency.INVENTORY),
    RULES(Dependency.INVENTORY),
    SETTINGS(Dependency.INVENTORY),
    QUEUE_SETTINGS(Dependency.INVENTORY),
    /** The wall clock was set, which moves all time limits against the advance reservations. */
    WALL_CLOCK(Dependency.INVENTORY),
    /** A node can run tasks, or can no longer. */
    AVAILABILITY(Dependency.INVENTORY),
    CORDON(Dependency.INVENTORY),
    DEVICE_CONDITIONS(Dependency.INVENTORY),
    QUARANTINE(Dependency.INVENTORY),
    HUNG_PATHS(Dependency.INVENTORY),
    DATA_SET_ROOM(Dependency.INVENTORY),
    ATTACH_CONDITIONS(Dependency.INVENTORY),
    POOL_MEMBER(Dependency.INVENTORY),

    /** An allocation that does not end by itself was made or released. */
    LASTING_ALLOCATION(Dependency.SERVICES),
    PREALLOCATION(Dependency.SERVICES),

    /** An allocation has ended, is being released, or is no longer just held or nominated. */
    RELEASE(Dependency.RELEASES),
    POWER_CAP(Dependency.RELEASES),
    /** A task should have stopped long ago. */
    OVERDUE_STOP(Dependency.RELEASES),
    /** A window of an advance reservation has begun or ended. */
    WINDOW(Dependency.RELEASES),
    /** What a pass has placed was not committed. */
    PLAN_UNDONE(Dependency.RELEASES),
    /** A running job has another time limit. */
    TIME_LIMIT(Dependency.RELEASES),

    START(Dependency.STARTS),
    /** A job has found the nodes that it can reclaim after a minimum run time, or has lost them. */
    DEFERRED_RECLAIM(Dependency.STARTS),

    /** A pass has reserved other nodes or quota than the one before. */
    RESERVED(Dependency.RESERVATIONS),
    /** A running job has another priority, and so may have become a victim. */
    PRIORITY(Dependency.RESERVATIONS),
    /** A replica that has become ready may let another be preempted. */
    REPLICAS(Dependency.RESERVATIONS),
    /** A minimum run time, a wait for the {@code minReady} of a service, or a nominated job's wait before further victims is over. */
    PROTECTION(Dependency.RESERVATIONS),

    /** A job has entered or left the queue, or has changed in it. */
    QUEUED_JOB(Dependency.QUEUE),
    /** The state has changed while a running gang lacks tasks or spares. */
    INCOMPLETE_GANG(Dependency.QUEUE);

    private final Dependency part;

    Change(Dependency part) {
        this.part = part;
    }

    /** Returns the first dependency that includes it. */
    public Dependency part() {
        return part;
    }
}
