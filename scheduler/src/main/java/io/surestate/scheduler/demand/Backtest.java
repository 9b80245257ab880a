package io.surestate.scheduler.demand;

import java.util.List;
import java.util.function.DoubleUnaryOperator;

/** Repeats past forecasts with what was known then, and compares them with what followed. Not thread-safe. */
public final class Backtest {
    public static final List<Integer> HORIZONS = List.of(1, 6, 24, 72, 168);
    public static final double LOW = 0.1;
    public static final double MEDIAN = 0.5;
    public static final double HIGH = 0.9;

    /** The errors at one horizon. Losses are mean pinball losses over the three quantiles. */
    public static final class Errors {
        private final int horizon;
        private final double[] losses = new double[Method.values().length];
        private int samples;
        private int covered;

        private Errors(int horizon) {
            this.horizon = horizon;
        }

        public int horizon() {
            return horizon;
        }

        public int samples() {
            return samples;
        }

        @SuppressWarnings("EnumOrdinal")
        public double loss(Method method) {
            return losses[method.ordinal()] / samples;
        }

        /** Returns the fraction of the outcomes that were at most the forecast's high quantile. */
        public double coverage() {
            return (double) covered / samples;
        }

        @SuppressWarnings("EnumOrdinal")
        private void add(Method method, DoubleUnaryOperator quantiles, double outcome) {
            double[] probabilities = {LOW, MEDIAN, HIGH};
            for (double probability : probabilities) {
                double error = outcome - quantiles.applyAsDouble(probability);
                losses[method.ordinal()] +=
                        Math.max(probability * error, (probability - 1) * error) / probabilities.length;
            }
        }
    }

    /** A {@code POINT} rule gives one amount for all quantiles. */
    public enum Method {
        FORECAST,
        AS_NOW,
        AS_LAST_WEEK,
        AS_NOW_POINT,
        AS_LAST_WEEK_POINT
    }

    private final List<Errors> errors;

    /** Tests the {@link #HORIZONS} up to this one. */
    public Backtest(int horizonMax) {
        errors = HORIZONS.stream()
                .filter(horizon -> horizon <= horizonMax)
                .map(Errors::new)
                .toList();
    }

    /** Adds the forecasts from every {@code step}th hour of a history, beginning with {@code first}. */
    public Backtest add(UsageHistory whole, int first, int step) {
        for (int origin = first; origin < whole.hours(); origin += step) {
            UsageHistory known = whole.knownAt(origin);
            AnalogForecast forecast = new AnalogForecast(known);
            for (Errors at : errors) {
                if (origin + at.horizon <= whole.hours()) {
                    compare(at, known, forecast.at(at.horizon), whole.mean(origin + at.horizon - 1));
                }
            }
        }
        return this;
    }

    private static void compare(Errors at, UsageHistory known, DoubleUnaryOperator forecast, double outcome) {
        at.samples++;
        at.covered += outcome <= forecast.applyAsDouble(HIGH) ? 1 : 0;
        at.add(Method.FORECAST, forecast, outcome);
        at.add(Method.AS_NOW, Baselines.asNow(known, at.horizon), outcome);
        at.add(Method.AS_LAST_WEEK, Baselines.asLastWeek(known, at.horizon), outcome);
        at.add(Method.AS_NOW_POINT, probability -> known.now(), outcome);
        at.add(Method.AS_LAST_WEEK_POINT, probability -> Baselines.lastWeek(known, at.horizon), outcome);
    }

    /** Returns the errors of the horizons that have samples. */
    public List<Errors> errors() {
        return errors.stream().filter(at -> at.samples > 0).toList();
    }
}
