package io.surestate.scheduler.demand;

import java.util.Arrays;

/** Weighted least squares with a penalty on the coefficients. Pure. */
final class RidgeRegression {
    /** The penalty is this fraction of the target's variance. */
    private static final double PENALTY = 0.2;

    private static final double VARIANCE_MIN = 1e-9;

    private RidgeRegression() {}

    /**
     * Returns the fitted value of every row.
     *
     * @param features columns, which may have rows beyond those with a target
     * @param weights one for each target, with the sum 1
     */
    static double[] fit(double[][] features, double[] targets, double[] weights) {
        int count = features.length;
        double[][] centered = Arrays.stream(features)
                .map(column -> shifted(column, -mean(column, weights)))
                .toArray(double[][]::new);
        double mean = mean(targets, weights);
        double[] deviations = shifted(targets, -mean);
        double penalty = PENALTY * (product(deviations, deviations, weights) + VARIANCE_MIN);
        double[][] system = new double[count][count + 1];
        for (int i = 0; i < count; i++) {
            for (int j = 0; j <= i; j++) {
                system[i][j] = product(centered[i], centered[j], weights);
                system[j][i] = system[i][j];
            }
            system[i][i] += penalty;
            system[i][count] = product(centered[i], deviations, weights);
        }
        eliminate(system);
        double[] fitted = new double[features[0].length];
        Arrays.fill(fitted, mean);
        for (int i = 0; i < count; i++) {
            double coefficient = system[i][count] / system[i][i];
            for (int row = 0; row < fitted.length; row++) {
                fitted[row] += coefficient * centered[i][row];
            }
        }
        return fitted;
    }

    /** Solves the system by Gauss-Jordan elimination. The matrix is positive definite, so it needs no pivoting. */
    private static void eliminate(double[][] system) {
        for (int pivot = 0; pivot < system.length; pivot++) {
            for (int row = 0; row < system.length; row++) {
                double factor = row == pivot ? 0 : system[row][pivot] / system[pivot][pivot];
                for (int column = pivot; column <= system.length; column++) {
                    system[row][column] -= factor * system[pivot][column];
                }
            }
        }
    }

    private static double mean(double[] values, double[] weights) {
        double sum = 0;
        for (int i = 0; i < weights.length; i++) {
            sum += weights[i] * values[i];
        }
        return sum;
    }

    private static double product(double[] one, double[] other, double[] weights) {
        double sum = 0;
        for (int i = 0; i < weights.length; i++) {
            sum += weights[i] * one[i] * other[i];
        }
        return sum;
    }

    private static double[] shifted(double[] values, double by) {
        double[] shifted = new double[values.length];
        Arrays.setAll(shifted, i -> values[i] + by);
        return shifted;
    }
}
