package io.surestate.scheduler.capacity;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Link bandwidth in bit/s between the devices of a node, by position. Picks the best-connected among equivalent
 * devices. Immutable.
 */
final class DeviceLinks {
    private final int size;
    private final long[] bits;

    /** @param bits the bandwidth of each pair of positions, in row-major order; the array is not copied */
    DeviceLinks(int size, long[] bits) {
        this.size = size;
        this.bits = bits;
    }

    /** Returns an instance for devices whose links are unknown. */
    static DeviceLinks none(int size) {
        return new DeviceLinks(size, new long[0]);
    }

    boolean known() {
        return bits.length > 0;
    }

    private long between(int one, int other) {
        return bits[one * size + other];
    }

    /** Returns the maximal cliques of devices linked by at least this bandwidth. */
    List<BitSet> cliques(long leastBits) {
        List<BitSet> neighbours = new ArrayList<>(size);
        for (int one = 0; one < size; one++) {
            BitSet joined = new BitSet(size);
            for (int other = 0; known() && other < size; other++) {
                joined.set(other, other != one && between(one, other) >= leastBits);
            }
            neighbours.add(joined);
        }
        return MaximalCliques.of(neighbours);
    }

    /**
     * Greedily picks this many best-connected candidates, trying each as the seed. If the links are unknown, it picks
     * the first ones.
     */
    int[] best(int[] candidates, int wanted) {
        if (bits.length == 0 || wanted == candidates.length || wanted < 2) {
            return Arrays.copyOf(candidates, wanted);
        }
        long bestBits = -1;
        int[] best = candidates;
        for (int seed : candidates) {
            int[] grown = new int[wanted];
            long sum = grow(seed, candidates, grown);
            if (sum > bestBits) {
                bestBits = sum;
                best = grown;
            }
        }
        Arrays.sort(best);
        return best;
    }

    private long grow(int seed, int[] candidates, int[] grown) {
        grown[0] = seed;
        long sum = 0;
        for (int count = 1; count < grown.length; count++) {
            int next = -1;
            long most = -1;
            for (int candidate : candidates) {
                long joined = contains(grown, count, candidate) ? -1 : joined(grown, count, candidate);
                if (joined > most) {
                    most = joined;
                    next = candidate;
                }
            }
            grown[count] = next;
            sum += most;
        }
        return sum;
    }

    private static boolean contains(int[] grown, int count, int candidate) {
        for (int i = 0; i < count; i++) {
            if (grown[i] == candidate) {
                return true;
            }
        }
        return false;
    }

    private long joined(int[] grown, int count, int candidate) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += between(grown[i], candidate);
        }
        return sum;
    }
}
