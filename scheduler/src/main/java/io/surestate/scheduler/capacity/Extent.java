package io.surestate.scheduler.capacity;

/** How much of its node a task is given, from least to most. */
public enum Extent {
    /** What it requests. */
    REQUEST,
    /** All cores and memory, and the devices that it requests. */
    NODE,
    /** All cores, memory and usable devices. */
    NODE_AND_DEVICES
}
