package io.surestate.scheduler.capacity;

/**
 * A consumable of a node: a NIC, local storage or a consumable resource. Immutable.
 *
 * @param capacity bit/s, bytes or pieces
 * @param free of it, 0 to capacity
 */
record Consumable(Kind kind, String name, long capacity, long free) {
    /** The kind of resource; amounts are bit/s, bytes and units. */
    enum Kind {
        NIC,
        STORAGE,
        GENERIC
    }
}
