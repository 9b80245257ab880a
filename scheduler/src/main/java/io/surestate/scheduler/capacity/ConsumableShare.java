package io.surestate.scheduler.capacity;

/**
 * A part of one of a node's consumables. Immutable.
 *
 * @param at position of the resource in the row
 * @param amount bit/s, bytes or pieces, at least 1
 */
record ConsumableShare(int at, long amount) {}
