package io.surestate.scheduler.demand;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.SplittableRandom;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnalogForecastTest {
    private static final int DAY = 24;

    private static UsageHistory history(int hours, IntToDoubleFunction amount) {
        UsageHistory history = new UsageHistory(hours);
        for (int hour = 0; hour < hours; hour++) {
            double held = amount.applyAsDouble(hour);
            history.add(hour, held, held);
        }
        history.addNow(amount.applyAsDouble(hours));
        return history;
    }

    /** 100 from 8 to 18 o'clock and otherwise 20, each plus up to 10. */
    private static double office(int hour) {
        return (hour % DAY >= 8 && hour % DAY < 18 ? 100 : 20) + new SplittableRandom(hour).nextDouble(10);
    }

    private static double quantile(UsageHistory history, int horizon, double probability) {
        return new AnalogForecast(history).at(horizon).applyAsDouble(probability);
    }

    @Test
    void withoutHistoryItExpectsThePresentAmount() {
        assertThat(quantile(history(0, hour -> 0), 1, 0.9)).isZero();
        for (int hours = 0; hours < 6; hours++) {
            assertThat(quantile(history(hours, hour -> 7), 1, 0.1)).isCloseTo(7, within(1e-9));
            assertThat(quantile(history(hours, hour -> 7), 168, 0.9)).isCloseTo(7, within(1e-9));
        }
    }

    @Test
    void followsTheDayWithOrderedQuantiles() {
        UsageHistory untilMidnight = history(21 * DAY, AnalogForecastTest::office);

        assertThat(quantile(untilMidnight, 13, 0.5)).isBetween(100.0, 110.0);
        assertThat(quantile(untilMidnight, 27, 0.5)).isBetween(20.0, 30.0);
        for (int horizon = 1; horizon <= 168; horizon += 7) {
            assertThat(quantile(untilMidnight, horizon, 0.5))
                    .isBetween(quantile(untilMidnight, horizon, 0.1), quantile(untilMidnight, horizon, 0.9));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 12, 156})
    void oneHourOfAHundredTimesTheUsualMovesNoQuantileFar(int hoursAgo) {
        UsageHistory history = history(21 * DAY, hour -> hour == 21 * DAY - hoursAgo ? 10_000 : office(hour));

        for (int horizon = 1; horizon <= 48; horizon++) {
            assertThat(quantile(history, horizon, 0.9)).as("in %dh", horizon).isLessThan(130);
        }
    }

    @Test
    void followsAWorkloadThatChangesOvernight() {
        IntToDoubleFunction grown = hour -> office(hour) + (hour >= 21 * DAY ? 1_000 : 0);
        IntToDoubleFunction gone = hour -> hour >= 21 * DAY ? 0 : office(hour);

        assertThat(quantile(history(21 * DAY + 6, grown), 1, 0.5)).isBetween(900.0, 1_200.0);
        assertThat(quantile(history(21 * DAY + 6, grown), 6, 0.5)).isBetween(700.0, 1_200.0);
        assertThat(quantile(history(24 * DAY, grown), 24, 0.5)).isBetween(900.0, 1_200.0);
        assertThat(quantile(history(24 * DAY, gone), 13, 0.5)).isLessThan(10);
    }

    @Test
    void theBacktestGivesTheFixedRulesQuantilesOfTheirOwn() {
        // Rises by 2 each hour, so each rule is off by a constant, which its quantiles correct.
        Backtest.Errors errors = new Backtest(6)
                .add(history(300, hour -> 1 + 2 * hour), 200, 10)
                .errors()
                .get(1);

        assertThat(errors.horizon()).isEqualTo(6);
        assertThat(errors.samples()).isEqualTo(10);
        assertThat(errors.loss(Backtest.Method.AS_NOW_POINT)).isCloseTo(5, within(1e-9));
        assertThat(errors.loss(Backtest.Method.AS_LAST_WEEK_POINT)).isCloseTo(168, within(1e-9));
        assertThat(errors.loss(Backtest.Method.AS_NOW)).isZero();
        assertThat(errors.loss(Backtest.Method.AS_LAST_WEEK)).isZero();
    }

    @Test
    void theBacktestDoesNotSeeTheFuture() {
        Backtest.Errors errors = new Backtest(6)
                .add(history(206, hour -> hour > 200 ? 110 : 10), 200, 100)
                .errors()
                .get(1);

        assertThat(errors.loss(Backtest.Method.FORECAST)).isCloseTo(50, within(1e-6));
        assertThat(errors.coverage()).isZero();
    }
}
