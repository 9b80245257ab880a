package io.surestate.scheduler.capacity;

/**
 * A consumable of a node: a NIC, local storage or a consumable resource. Immutable.
 *
 * @param capacity the total in bit/s, bytes or units
 * @param free the free amount, from 0 to the capacity
 */
record Consumable(Kind kind, String name, long capacity, long free) {
    /** The kind of resource; amounts are bit/s, bytes and units. */
    enum Kind {
        NIC,
        STORAGE,
        GENERIC
    }
}
