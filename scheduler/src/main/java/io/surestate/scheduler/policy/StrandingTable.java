package io.surestate.scheduler.policy;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The capacity that is expected to be stranded on a node, by its free CPU and devices, when random arrivals fill it until none fits.
 * Computed by dynamic programming on a grid, and interpolated between its points. Values are in thousandths of a device. Immutable.
 */
final class StrandingTable {
    private static final int CPU_STEPS = 128;
    private static final int DEVICE_STEPS = 64;
    /** The outcome that a node gets no further task has this weight, beside the frequencies of those that fit. */
    private static final double STOP_WEIGHT = 0.01;
    /**
     * This is the temperature of a softmin: a scheduler has a choice of nodes, so outcomes that strand less are more
     * likely.
     */
    private static final double TEMPERATURE_MILLI = 3_300;
    /** Keeps the weights of very large nodes from underflowing. */
    private static final double EXPONENT_MAX = 500;

    /**
     * A task type.
     *
     * @param deviceMilli what it uses up of the devices; 0 for a task without devices
     * @param frequency its part of the arrivals, 0-1
     */
    record Task(long cpuMilli, double deviceMilli, double frequency) {}

    /** A request in grid steps. */
    private record Move(int devices, int cpu) {}

    private final double cpuStep;
    private final double deviceStep;
    private final double[][] stranded = new double[DEVICE_STEPS + 1][CPU_STEPS + 1];

    /**
     * Builds the table for nodes up to the given size. A larger node counts as that size.
     *
     * @param cpuPrice the value of a stranded millicore, in thousandths of a device
     */
    StrandingTable(List<Task> tasks, long cpuMilliMax, long deviceMilliMax, double cpuPrice) {
        cpuStep = (double) Math.max(1, cpuMilliMax) / CPU_STEPS;
        deviceStep = (double) Math.max(1, deviceMilliMax) / DEVICE_STEPS;
        Map<Move, Double> frequencies = moves(tasks);
        Move[] moves = frequencies.keySet().toArray(new Move[0]);
        double[] frequency =
                frequencies.values().stream().mapToDouble(Double::doubleValue).toArray();
        double[][] preference = new double[DEVICE_STEPS + 1][CPU_STEPS + 1];
        for (int devices = 0; devices <= DEVICE_STEPS; devices++) {
            for (int cpu = 0; cpu <= CPU_STEPS; cpu++) {
                double free = devices * deviceStep + cpuPrice * cpu * cpuStep;
                double weights = STOP_WEIGHT * preference(free);
                double sum = weights * free;
                for (int i = 0; i < moves.length && moves[i].devices <= devices; i++) {
                    Move move = moves[i];
                    if (move.cpu <= cpu) {
                        double weight = frequency[i] * preference[devices - move.devices][cpu - move.cpu];
                        weights += weight;
                        sum += weight * stranded[devices - move.devices][cpu - move.cpu];
                    }
                }
                stranded[devices][cpu] = sum / weights;
                preference[devices][cpu] = preference(sum / weights);
            }
        }
    }

    /** Returns the frequencies of the tasks on the grid, fewest devices first. */
    private Map<Move, Double> moves(List<Task> tasks) {
        Map<Move, Double> moves =
                new TreeMap<>(Comparator.comparingInt(Move::devices).thenComparingInt(Move::cpu));
        for (Task task : tasks) {
            int devices = task.deviceMilli == 0 ? 0 : (int) Math.max(1, Math.rint(task.deviceMilli / deviceStep));
            int cpu = (int) Math.rint(task.cpuMilli / cpuStep);
            if (devices > 0 || cpu > 0) {
                moves.merge(new Move(devices, cpu), task.frequency, Double::sum);
            }
        }
        return moves;
    }

    /** Uses {@link StrictMath}, so that placements are the same on every machine. */
    private static double preference(double strandedMilli) {
        return StrictMath.exp(-Math.min(EXPONENT_MAX, strandedMilli / TEMPERATURE_MILLI));
    }

    /** Returns what is expected to be stranded of that much free CPU and devices. */
    double stranded(long cpuMilli, double deviceMilli) {
        double cpu = Math.max(0, Math.min(CPU_STEPS, cpuMilli / cpuStep));
        double devices = Math.max(0, Math.min(DEVICE_STEPS, deviceMilli / deviceStep));
        int row = Math.min(DEVICE_STEPS - 1, (int) devices);
        double lower = interpolate(stranded[row], cpu);
        return lower + (devices - row) * (interpolate(stranded[row + 1], cpu) - lower);
    }

    private static double interpolate(double[] row, double cpu) {
        int column = Math.min(CPU_STEPS - 1, (int) cpu);
        return row[column] + (cpu - column) * (row[column + 1] - row[column]);
    }
}
