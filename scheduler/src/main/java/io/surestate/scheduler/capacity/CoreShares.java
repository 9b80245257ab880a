package io.surestate.scheduler.capacity;

/**
 * Shares of cores, in ascending order of their ids. On a node whose cores have no ids, it is only a sum of millicores.
 * Immutable.
 */
@SuppressWarnings("ArrayRecordComponent") // The arrays are neither copied nor changed.
record CoreShares(long cpuMilli, int[] ids, int[] milli) {
    private static final int[] NONE = {};

    static CoreShares flat(long cpuMilli) {
        return new CoreShares(cpuMilli, NONE, NONE);
    }
}
