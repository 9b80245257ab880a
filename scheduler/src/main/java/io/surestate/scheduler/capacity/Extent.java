package io.surestate.scheduler.capacity;

/** How much of its node a task is given, from least to most. */
public enum Extent {
    /** The task gets what it requests. */
    REQUEST,
    /** The task gets all cores and memory, and the devices that it requests. */
    NODE,
    /** The task gets all cores, memory and usable devices. */
    NODE_AND_DEVICES
}
