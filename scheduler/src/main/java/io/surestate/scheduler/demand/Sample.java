package io.surestate.scheduler.demand;

import java.util.Arrays;

/** Values in ascending order, for ranks and weighted quantiles. Immutable. */
final class Sample {
    private final double[] values;
    /** Holds the positions of the values in ascending order of the values. */
    private final int[] order;
    /** Holds the rank of each value, from 0 to 1. Equal values share the middle of their ranks. */
    private final double[] ranks;

    Sample(double[] values) {
        this.values = values;
        int count = values.length;
        // Sorting primitives that carry their position is several times faster than a comparator.
        long[] keys = new long[count];
        for (int i = 0; i < count; i++) {
            int bits = Float.floatToIntBits((float) values[i]);
            keys[i] = (long) (bits < 0 ? bits ^ Integer.MAX_VALUE : bits) << Integer.SIZE | i;
        }
        Arrays.sort(keys);
        order = new int[count];
        ranks = new double[count];
        int first = 0;
        while (first < count) {
            int end = first;
            while (end < count && keys[end] >> Integer.SIZE == keys[first] >> Integer.SIZE) {
                end++;
            }
            for (int i = first; i < end; i++) {
                order[i] = (int) keys[i];
                ranks[order[i]] = (first + end) / 2.0 / count;
            }
            first = end;
        }
    }

    double rank(int position) {
        return ranks[position];
    }

    /** Returns the quantile of all values, of which there is at least one. */
    double quantile(double probability) {
        return values[order[Math.min(values.length - 1, (int) (probability * values.length))]];
    }

    /** Returns the quantile of the values from position {@code first} on, with these positive weights. */
    double quantile(double probability, int first, double[] weights) {
        double missing = 0;
        for (double weight : weights) {
            missing += probability * weight;
        }
        double value = 0;
        for (int position : order) {
            if (position >= first && position - first < weights.length) {
                value = values[position];
                missing -= weights[position - first];
                if (missing <= 0) {
                    break;
                }
            }
        }
        return value;
    }
}
