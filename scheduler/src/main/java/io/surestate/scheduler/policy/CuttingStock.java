package io.surestate.scheduler.policy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.hipparchus.exception.MathIllegalStateException;
import org.hipparchus.optim.MaxIter;
import org.hipparchus.optim.linear.LinearConstraint;
import org.hipparchus.optim.linear.LinearConstraintSet;
import org.hipparchus.optim.linear.LinearObjectiveFunction;
import org.hipparchus.optim.linear.NonNegativeConstraint;
import org.hipparchus.optim.linear.Relationship;
import org.hipparchus.optim.linear.SimplexSolver;
import org.hipparchus.optim.nonlinear.scalar.GoalType;

/**
 * Computes what a share of each size costs in devices when as few devices as possible cover the demand of all sizes.
 * These are the dual prices of the cutting-stock program, which it solves by column generation. Patterns that were
 * found once also serve later solutions. Not thread-safe.
 */
final class CuttingStock {
    private static final int DEVICE_MILLI = 1000;
    private static final int ITERATIONS_MAX = 10_000;
    /** One program has at most this many patterns. At the bound, the prices are slightly too high but still usable. */
    private static final int PATTERNS_MAX = 96;

    private static final double TOLERANCE = 1e-7;

    private final int[] sizes;
    private final List<double[]> patterns = new ArrayList<>();

    /** @param sizes distinct share sizes, from 1 to 1000 */
    CuttingStock(int[] sizes) {
        this.sizes = sizes.clone();
        for (int i = 0; i < sizes.length; i++) {
            double[] alone = new double[sizes.length];
            int times = DEVICE_MILLI / sizes[i];
            alone[i] = times;
            patterns.add(alone);
        }
    }

    /** Returns the price of each size, in devices. */
    double[] prices(double[] demand) {
        double[] prices = solve(demand);
        while (patterns.size() < PATTERNS_MAX && addBestPattern(prices)) {
            prices = solve(demand);
        }
        return prices;
    }

    private double[] solve(double[] demand) {
        List<LinearConstraint> constraints = new ArrayList<>(patterns.size());
        for (double[] pattern : patterns) {
            constraints.add(new LinearConstraint(pattern, Relationship.LEQ, 1));
        }
        try {
            return new SimplexSolver()
                    .optimize(
                            new LinearObjectiveFunction(demand, 0),
                            new LinearConstraintSet(constraints),
                            GoalType.MAXIMIZE,
                            new NonNegativeConstraint(true),
                            new MaxIter(ITERATIONS_MAX))
                    .getPoint();
        } catch (MathIllegalStateException stuck) {
            // The program always has a solution; where rounding keeps the solver from it, plain sizes are prices that
            // hold, too.
            return Arrays.stream(sizes)
                    .mapToDouble(size -> (double) size / DEVICE_MILLI)
                    .toArray();
        }
    }

    /** Adds the pattern whose parts are together priced highest, if that is more than one device. */
    private boolean addBestPattern(double[] prices) {
        double[] best = new double[DEVICE_MILLI + 1];
        int[] last = new int[DEVICE_MILLI + 1];
        Arrays.fill(last, -1);
        for (int capacity = 1; capacity <= DEVICE_MILLI; capacity++) {
            best[capacity] = best[capacity - 1];
            for (int i = 0; i < sizes.length; i++) {
                if (sizes[i] <= capacity && best[capacity - sizes[i]] + prices[i] > best[capacity] + TOLERANCE / 1000) {
                    best[capacity] = best[capacity - sizes[i]] + prices[i];
                    last[capacity] = i;
                }
            }
        }
        if (best[DEVICE_MILLI] <= 1 + TOLERANCE) {
            return false;
        }
        double[] pattern = new double[sizes.length];
        int capacity = DEVICE_MILLI;
        while (capacity > 0) {
            if (last[capacity] < 0) {
                capacity--;
            } else {
                pattern[last[capacity]]++;
                capacity -= sizes[last[capacity]];
            }
        }
        patterns.add(pattern);
        return true;
    }
}
