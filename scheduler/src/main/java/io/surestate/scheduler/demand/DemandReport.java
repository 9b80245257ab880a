package io.surestate.scheduler.demand;

import io.surestate.api.limits.DemandLimits;
import io.surestate.api.v1.DemandForecast;
import io.surestate.api.v1.GetForecastRequest;
import io.surestate.api.v1.GetForecastResponse;
import io.surestate.api.v1.JobType;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Answers a request for forecasts. Pure. */
public final class DemandReport {
    private static final int TESTED_HOURS = 336;
    /** The step has no common divisor with a day, so that every hour of the day is tested. */
    private static final int TEST_STEP_HOURS = 11;
    /** Forecasts from less history are not tested. */
    private static final int UNTESTED_HOURS = 24;

    private static final Comparator<Series> BY_NAME =
            Comparator.comparing(Series::tenant).thenComparing(Series::type).thenComparing(Series::resource);

    private DemandReport() {}

    /** Answers a request that has been validated, and in which the hours and the caller's tenant are filled in. */
    public static GetForecastResponse.Builder of(
            DemandModel model, GetForecastRequest request, List<Holding> live, long now) {
        String tenant = request.getTenant();
        Predicate<Series> wanted =
                series -> (tenant.isEmpty() || series.tenant().equals(tenant))
                        && (request.getResource().isEmpty() || series.resource().equals(request.getResource()));
        Map<Series, UsageHistory> totals = model.histories(
                !tenant.isEmpty(), series -> Optional.of(series).filter(wanted).map(Series::ofAllTypes), live, now);
        Map<Series, UsageHistory> parts = new LinkedHashMap<>();
        if (request.getByType() || (request.getByTenant() && tenant.isEmpty())) {
            parts.putAll(model.histories(
                    request.getByTenant() || !tenant.isEmpty(),
                    series ->
                            Optional.of(series).filter(wanted).map(one -> request.getByType() ? one : one.ofAllTypes()),
                    live,
                    now));
            parts.keySet().removeAll(totals.keySet());
        }
        Map<Series, Double> shares = new LinkedHashMap<>();
        parts.forEach((series, history) -> shares.put(
                series,
                history.area()
                        / totals.getOrDefault(
                                        new Series(tenant, JobType.JOB_TYPE_UNSPECIFIED, series.resource()), history)
                                .area()));
        GetForecastResponse.Builder response =
                GetForecastResponse.newBuilder().setOriginMillis(DemandModel.origin(now) * HourlyUsage.HOUR_MILLIS);
        Stream.concat(
                        totals.entrySet().stream().sorted(Map.Entry.comparingByKey(BY_NAME)),
                        parts.entrySet().stream()
                                .sorted(Map.Entry.comparingByKey(
                                        Comparator.comparingDouble((Series series) -> -shares.getOrDefault(series, 0.0))
                                                .thenComparing(BY_NAME)))
                                .limit(Math.max(0, DemandLimits.FORECASTS_MAX - totals.size()))
                                .sorted(Map.Entry.comparingByKey(BY_NAME)))
                .limit(DemandLimits.FORECASTS_MAX)
                .forEach(one -> response.addForecasts(forecast(one.getKey(), one.getValue(), request.getHours())));
        return response.setOmitted(totals.size() + parts.size() - response.getForecastsCount());
    }

    private static DemandForecast forecast(Series series, UsageHistory history, int hours) {
        DemandForecast.Builder result = DemandForecast.newBuilder()
                .setTenant(series.tenant())
                .setType(series.type())
                .setResource(series.resource())
                .setHeld(Math.round(history.now()))
                .setHistoryHours(history.hours());
        IntStream.range(Math.max(0, history.hours() - AnalogForecast.WEEK_HOURS), history.hours())
                .forEach(hour -> result.addPast(Math.round(history.mean(hour))));
        AnalogForecast forecast = new AnalogForecast(history);
        for (int horizon = 1; horizon <= hours; horizon++) {
            DoubleUnaryOperator quantiles = forecast.at(horizon);
            result.addHoursBuilder()
                    .setHorizonHours(horizon)
                    .setP10(Math.round(quantiles.applyAsDouble(Backtest.LOW)))
                    .setP50(Math.round(quantiles.applyAsDouble(Backtest.MEDIAN)))
                    .setP90(Math.round(quantiles.applyAsDouble(Backtest.HIGH)));
        }
        new Backtest(hours)
                .add(history, Math.max(UNTESTED_HOURS, history.hours() - TESTED_HOURS), TEST_STEP_HOURS)
                .errors()
                .forEach(errors -> result.addErrorsBuilder()
                        .setHorizonHours(errors.horizon())
                        .setSamples(errors.samples())
                        .setLoss(Math.round(errors.loss(Backtest.Method.FORECAST)))
                        .setAsNowLoss(Math.round(errors.loss(Backtest.Method.AS_NOW)))
                        .setAsLastWeekLoss(Math.round(errors.loss(Backtest.Method.AS_LAST_WEEK))));
        return result.build();
    }
}
