package io.surestate.scheduler.demand;

import java.util.Arrays;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntToDoubleFunction;

/**
 * Forecasts quantiles of hourly usage from what followed similar moments in the past (the method of analogs). Similarity
 * is measured on ranks, so that neither the unit nor an outlier matters. Immutable.
 */
public final class AnalogForecast {
    static final int WEEK_HOURS = 168;
    private static final int DAY_HOURS = 24;
    private static final int DAYS_COMPARED = 7;
    private static final int WEEKS_COMPARED = 4;
    /** An hour before the start of the history has this rank. */
    private static final double RANK_UNKNOWN = 0.5;

    private static final double HOURLY_DECAY = StrictMath.pow(0.5, 1.0 / (2 * WEEK_HOURS));
    /** The kernel on fitted ranks has this bandwidth, in standard errors of the fit. */
    private static final double BANDWIDTH = 0.3;

    private static final double ERROR_MIN = 1e-3;
    /** The kernel on the rank of the present amount has this bandwidth for each hour of the horizon. */
    private static final double LEVEL_BANDWIDTH = 0.01;
    /** Changes are forecast instead of amounts if their spread is at most this fraction of that of the amounts. */
    private static final double CHANGE_SPREAD_MAX = 0.7;
    /** The present amount is unusual beyond this quantile of the analogs' amounts, at either end. */
    private static final double UNUSUAL = 0.1;

    /**
     * The present amount has this weight in the first hour. Where jobs are long, the few close analogs alone are
     * noisier than it is.
     */
    private static final double AS_NOW_WEIGHT = 1.0 / 3;

    private final UsageHistory history;
    private final int hours;
    private final Sample means;
    private final Sample levels;
    /** Holds, for each hour, the sum of the ranks of all earlier hours. */
    private final double[] rankSums;

    public AnalogForecast(UsageHistory history) {
        this.history = history;
        this.hours = history.hours();
        this.means = new Sample(history.means);
        this.levels = new Sample(history.levels);
        this.rankSums = new double[hours + 1];
        for (int hour = 0; hour < hours; hour++) {
            rankSums[hour + 1] = rankSums[hour] + means.rank(hour);
        }
    }

    /**
     * Returns the quantile function of the mean amount in one hour.
     *
     * @param horizon the hour, where 1 is the one that begins at the origin
     */
    public DoubleUnaryOperator at(int horizon) {
        // Beyond half of the history too few moments have a known outcome.
        int known = Math.min(horizon, hours / 2);
        if (known == 0) {
            return probability -> history.now();
        }
        DoubleUnaryOperator analogs = fromAnalogs(known);
        if (horizon > 1) {
            return analogs;
        }
        DoubleUnaryOperator asNow = Baselines.asNow(history, horizon);
        return probability -> (1 - AS_NOW_WEIGHT) * analogs.applyAsDouble(probability)
                + AS_NOW_WEIGHT * asNow.applyAsDouble(probability);
    }

    private DoubleUnaryOperator fromAnalogs(int horizon) {
        double[] weights = weights(horizon);
        double[] amounts = Arrays.copyOfRange(history.means, horizon - 1, hours);
        double[] changes = column(amounts.length, origin -> amounts[origin] - history.levels[origin]);
        double now = history.now();
        if (spread(changes, weights) <= CHANGE_SPREAD_MAX * spread(amounts, weights)) {
            Sample sorted = new Sample(changes);
            return probability -> Math.max(0, now + sorted.quantile(probability, 0, weights));
        }
        double usual =
                Math.max(levels.quantile(UNUSUAL, 0, weights), Math.min(now, levels.quantile(1 - UNUSUAL, 0, weights)));
        double shift = (now - usual) / (1 + (double) horizon / DAY_HOURS);
        return probability -> Math.max(0, means.quantile(probability, horizon - 1, weights) + shift);
    }

    /** Weights each past origin whose outcome is known by how recent it is and how much it resembles the present. */
    private double[] weights(int horizon) {
        int origins = hours - horizon + 1;
        double[] weights = recency(origins);
        double[] outcomes = column(origins, origin -> means.rank(origin + horizon - 1));
        double[] fitted = RidgeRegression.fit(features(horizon), outcomes, weights);
        double squares = 0;
        for (int origin = 0; origin < origins; origin++) {
            double error = outcomes[origin] - fitted[origin];
            squares += weights[origin] * error * error;
        }
        double bandwidth = BANDWIDTH * (Math.sqrt(squares) + ERROR_MIN);
        for (int origin = 0; origin < origins; origin++) {
            double byFit = kernel((fitted[origin] - fitted[hours]) / bandwidth);
            double byLevel = kernel((levels.rank(origin) - levels.rank(hours)) / (LEVEL_BANDWIDTH * horizon));
            weights[origin] *= byFit * byFit * byLevel;
        }
        return weights;
    }

    private static double kernel(double distance) {
        return 1 / (1 + distance * distance);
    }

    private static double[] recency(int origins) {
        double[] weights = new double[origins];
        double weight = (1 - HOURLY_DECAY) / (1 - StrictMath.pow(HOURLY_DECAY, origins));
        for (int origin = origins - 1; origin >= 0; origin--) {
            weights[origin] = weight;
            weight *= HOURLY_DECAY;
        }
        return weights;
    }

    /** Returns the features that were known at each origin, with the present origin last. */
    private double[][] features(int horizon) {
        return new double[][] {
            column(hours + 1, levels::rank),
            column(hours + 1, origin -> recent(origin, DAY_HOURS)),
            column(hours + 1, origin -> recent(origin, WEEK_HOURS)),
            column(hours + 1, origin -> seasonal(origin, horizon, DAY_HOURS, DAYS_COMPARED)),
            column(hours + 1, origin -> seasonal(origin, horizon, WEEK_HOURS, WEEKS_COMPARED))
        };
    }

    private double recent(int origin, int length) {
        int count = Math.min(origin, length);
        return count == 0 ? RANK_UNKNOWN : (rankSums[origin] - rankSums[origin - count]) / count;
    }

    /** Returns the mean rank of the forecast's hour in the last periods before the origin. */
    private double seasonal(int origin, int horizon, int period, int periods) {
        int hour = origin + horizon - 1 - (horizon + period - 1) / period * period;
        double sum = 0;
        for (int i = 0; i < periods; i++, hour -= period) {
            sum += hour < 0 ? RANK_UNKNOWN : means.rank(hour);
        }
        return sum / periods;
    }

    /** Returns a value that is proportional to the weighted mean absolute deviation. */
    private static double spread(double[] values, double[] weights) {
        double sum = 0;
        double total = 0;
        for (int i = 0; i < values.length; i++) {
            sum += weights[i] * (values[i] - values[0]);
            total += weights[i];
        }
        double spread = 0;
        for (int i = 0; i < values.length; i++) {
            spread += weights[i] * Math.abs(values[i] - values[0] - sum / total);
        }
        return spread;
    }

    private static double[] column(int length, IntToDoubleFunction value) {
        double[] column = new double[length];
        Arrays.setAll(column, value);
        return column;
    }
}
