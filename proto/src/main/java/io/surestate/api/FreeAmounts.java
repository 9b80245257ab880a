package io.surestate.api;

/** The free amount of each resource in a node's spec. */
public interface FreeAmounts {
    /** Thousandths of a core. */
    int coreMilli(int id);

    /** Thousandths of a device. */
    int deviceMilli(int ordinal);

    long memoryBytes();

    /** In bit/s. */
    long nic(String name);

    /** In bytes. */
    long storage(String name);

    /** Of a consumable resource, such as a license. */
    long consumable(String name);
}
