package io.surestate.scheduler.policy;

import java.util.List;

/**
 * The expected value of a device's free share, given the frequent task types, on a grid of shadow prices for CPU and
 * memory. A node's value is the minimum over that grid. Immutable.
 *
 * <p>Values are in thousandths of a device. The table has one row per free share (in steps) and one column per pair of
 * prices.
 */
final class DeviceValueTable {
    /** Free shares are rounded down to a multiple of this many thousandths. */
    static final int STEP_MILLI = 10;

    private static final int STEPS = 1000 / STEP_MILLI;
    private static final int CPU_PRICES = 21;
    private static final double CPU_PRICE_STEP = 5;
    private static final double MILLI = 1000;
    private static final double[] MEMORY_PRICES = {0, 0.5, 1, 2, 4, 8, 12, 20};
    private static final double GIBIBYTE = 1L << 30;

    /**
     * A single-device task type that arrives often enough to leave capacity for.
     *
     * @param worth the value of such a task, in thousandths of a device
     */
    record FrequentTask(long cpuMilli, long memoryBytes, int milli, double worth) {}

    private final double[][] table = new double[STEPS + 1][];
    /** These two hold each column's price of a millicore and of a byte. */
    private final double[] cpuPrice;

    private final double[] memoryPrice;

    DeviceValueTable(List<FrequentTask> frequentTasks) {
        int columns = CPU_PRICES * MEMORY_PRICES.length;
        cpuPrice = new double[columns];
        memoryPrice = new double[columns];
        for (int cpu = 0; cpu < CPU_PRICES; cpu++) {
            for (int memory = 0; memory < MEMORY_PRICES.length; memory++) {
                int column = cpu * MEMORY_PRICES.length + memory;
                cpuPrice[column] = CPU_PRICE_STEP * cpu / MILLI;
                memoryPrice[column] = MEMORY_PRICES[memory] / GIBIBYTE;
            }
        }
        table[0] = new double[columns];
        for (int step = 1; step <= STEPS; step++) {
            table[step] = table[step - 1].clone();
            for (FrequentTask frequentTask : frequentTasks) {
                int taken = (frequentTask.milli + STEP_MILLI - 1) / STEP_MILLI;
                if (taken <= step) {
                    earn(table[step], table[step - taken], frequentTask);
                }
            }
        }
    }

    private void earn(double[] row, double[] rest, FrequentTask frequentTask) {
        for (int column = 0; column < row.length; column++) {
            double earned = frequentTask.worth
                    - cpuPrice[column] * frequentTask.cpuMilli
                    - memoryPrice[column] * frequentTask.memoryBytes
                    + rest[column];
            row[column] = Math.max(row[column], earned);
        }
    }

    int columns() {
        return cpuPrice.length;
    }

    /** Returns the value of that free share where CPU and memory are plentiful. */
    double unconstrained(int freeMilli) {
        return table[freeMilli / STEP_MILLI][0];
    }

    /** Adds a device of that free share to the sums of a node. */
    void add(double[] sums, int freeMilli) {
        if (freeMilli < STEP_MILLI) {
            return;
        }
        double[] row = table[freeMilli / STEP_MILLI];
        for (int column = 0; column < row.length; column++) {
            sums[column] += row[column];
        }
    }

    /** Returns the value of a node with these device sums and this much free CPU and memory. */
    double worth(double[] sums, long cpuMilli, long memoryBytes) {
        double cpu = (double) cpuMilli;
        double memory = (double) memoryBytes;
        double least = Double.MAX_VALUE;
        for (int column = 0; column < sums.length; column++) {
            double bound = sums[column] + cpuPrice[column] * cpu + memoryPrice[column] * memory;
            // Math.min is slower, because it orders NaN and signed zeros.
            if (bound < least) {
                least = bound;
            }
        }
        return least;
    }

    /** Changes the free share of a device in the sums of a node. */
    void change(double[] sums, int fromMilli, int toMilli) {
        double[] from = table[fromMilli / STEP_MILLI];
        double[] to = table[toMilli / STEP_MILLI];
        for (int column = 0; column < sums.length; column++) {
            sums[column] += to[column] - from[column];
        }
    }
}
