package io.surestate.scheduler.capacity;

/**
 * A part of one of a node's consumables. Immutable.
 *
 * @param at the position of the resource in the row
 * @param amount at least 1, in bit/s, bytes or units
 */
record ConsumableShare(int at, long amount) {}
