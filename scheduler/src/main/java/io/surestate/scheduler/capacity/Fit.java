package io.surestate.scheduler.capacity;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The exact resources that one task takes on one node: shares of cores, memory, shares of devices by their position in
 * the row, and shares of consumables. On a node with {@link FlatCores}, only the sum of millicores is known, and
 * {@link #coreCount} is 0. Immutable.
 */
public final class Fit {
    private final CoreShares cores;
    private final long memoryBytes;
    private final int[] devicePositions;
    private final int[] deviceMilli;
    private final List<ConsumableShare> named;
    private final Map<String, Long> needs;

    /** The arrays are not copied. */
    Fit(
            CoreShares cores,
            long memoryBytes,
            int[] devicePositions,
            int[] deviceMilli,
            List<ConsumableShare> named,
            Map<String, Long> needs) {
        this.cores = cores;
        this.memoryBytes = memoryBytes;
        this.devicePositions = devicePositions;
        this.deviceMilli = deviceMilli;
        this.named = named;
        this.needs = needs;
    }

    Fit needing(Map<String, Long> ofDomains) {
        return new Fit(cores, memoryBytes, devicePositions, deviceMilli, named, ofDomains);
    }

    /** Returns what the task takes of the {@link DomainOffers}, by label. */
    Map<String, Long> needs() {
        return needs;
    }

    /** Returns the millicores of all cores together. */
    public long cpuMilli() {
        return cores.cpuMilli();
    }

    /** Returns the number of cores, which are indexed in ascending order of their ids. */
    public int coreCount() {
        return cores.ids().length;
    }

    public int coreId(int index) {
        return cores.ids()[index];
    }

    /** Returns the thousandths that are taken of that core, from 1 to 1000. */
    public int coreMilli(int index) {
        return cores.milli()[index];
    }

    public long memoryBytes() {
        return memoryBytes;
    }

    /** Returns the number of devices, which are indexed in ascending order of their positions. */
    public int deviceCount() {
        return devicePositions.length;
    }

    /** Returns the device's position in the {@link NodeRow}, which is not its ordinal. */
    public int devicePosition(int index) {
        return devicePositions[index];
    }

    /** Returns the thousandths that are taken of that device, from 1 to 1000. */
    public int deviceMilli(int index) {
        return deviceMilli[index];
    }

    List<ConsumableShare> named() {
        return named;
    }

    /** Returns the class under which the node counts the task. */
    Demand demand() {
        int milli = 0;
        for (int share : deviceMilli) {
            milli += share;
        }
        return Demand.of(devicePositions.length, milli);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Fit that
                && cpuMilli() == that.cpuMilli()
                && memoryBytes == that.memoryBytes
                && Arrays.equals(cores.ids(), that.cores.ids())
                && Arrays.equals(cores.milli(), that.cores.milli())
                && Arrays.equals(devicePositions, that.devicePositions)
                && Arrays.equals(deviceMilli, that.deviceMilli)
                && named.equals(that.named);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * Long.hashCode(cpuMilli()) + Long.hashCode(memoryBytes)) + Arrays.hashCode(devicePositions);
    }

    @Override
    public String toString() {
        return cpuMilli() + "m cpu on cores " + Arrays.toString(cores.ids()) + ", " + memoryBytes + " bytes, devices "
                + Arrays.toString(devicePositions) + " giving " + Arrays.toString(deviceMilli);
    }
}
