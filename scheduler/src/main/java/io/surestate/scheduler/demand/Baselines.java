package io.surestate.scheduler.demand;

import java.util.function.DoubleUnaryOperator;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/** The fixed rules that a forecast is compared with. Horizons are as in {@link AnalogForecast#at}. Pure. */
final class Baselines {
    private static final int WEEK = AnalogForecast.WEEK_HOURS;

    private Baselines() {}

    /** Returns the present amount, with quantiles from the past errors of that rule. */
    static DoubleUnaryOperator asNow(UsageHistory history, int horizon) {
        return withErrors(
                history.now(),
                history.hours() - horizon + 1,
                origin -> history.means[origin + horizon - 1] - history.levels[origin]);
    }

    /** Returns the amount of a week before, with quantiles from the past errors of that rule. */
    static DoubleUnaryOperator asLastWeek(UsageHistory history, int horizon) {
        return withErrors(
                lastWeek(history, horizon),
                history.hours() - WEEK,
                hour -> history.means[hour + WEEK] - history.means[hour]);
    }

    static double lastWeek(UsageHistory history, int horizon) {
        int hour = history.hours() + horizon - 1 - WEEK;
        return hour < 0 ? 0 : history.means[hour];
    }

    private static DoubleUnaryOperator withErrors(double point, int count, IntToDoubleFunction error) {
        if (count <= 0) {
            return probability -> point;
        }
        Sample errors = new Sample(IntStream.range(0, count).mapToDouble(error).toArray());
        return probability -> Math.max(0, point + errors.quantile(probability));
    }
}
