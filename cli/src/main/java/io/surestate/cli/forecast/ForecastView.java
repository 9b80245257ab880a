package io.surestate.cli.forecast;

import io.surestate.api.HostRanges;
import io.surestate.api.Quotas;
import io.surestate.api.v1.DemandForecast;
import io.surestate.api.v1.DemandQuantiles;
import io.surestate.api.v1.ForecastError;
import io.surestate.api.v1.GetForecastResponse;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Preallocation;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Sizes;
import io.surestate.command.output.Table;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Renders forecasts and pre-allocations as tables. Pure. */
final class ForecastView {
    private static final String ALL = "(all)";
    private static final long HOUR_MILLIS = 3_600_000;
    private static final Set<Integer> HORIZONS = Set.of(1, 6, 24, 72);

    private ForecastView() {}

    static String of(GetForecastResponse response) {
        Table table = new Table(
                "TENANT", "TYPE", "RESOURCE", "NOW", "IN", "P10", "P50", "P90", "ERROR", "AS NOW", "AS LAST WEEK");
        for (DemandForecast forecast : response.getForecastsList()) {
            forecast.getHoursList().stream()
                    .filter(hour -> HORIZONS.contains(hour.getHorizonHours())
                            || hour.getHorizonHours() == forecast.getHoursCount())
                    .forEach(hour -> row(table, forecast, hour));
        }
        return (response.getForecastsCount() == 0
                        ? "No forecast: no job holds such resources, or held them in the six weeks before "
                                + Ages.moment(response.getOriginMillis()) + " UTC.\n"
                        : plots(response) + table)
                + (response.getOmitted() == 0
                        ? ""
                        : "  (" + response.getOmitted() + " more; choose with --tenant or --resource)\n")
                + (response.getPreallocationsCount() == 0 ? "" : "\n" + preallocations(response));
    }

    /** Of the totals, which come first. */
    private static String plots(GetForecastResponse response) {
        String tenant = response.getForecasts(0).getTenant();
        return response.getForecastsList().stream()
                .filter(forecast ->
                        forecast.getTenant().equals(tenant) && type(forecast).isEmpty())
                .map(total -> title(total) + " (" + TerminalPlot.LEGEND + ")\n"
                        + TerminalPlot.of(total, value -> amount(total.getResource(), value)) + "\n")
                .collect(Collectors.joining());
    }

    static String title(DemandForecast forecast) {
        return forecast.getResource() + " of " + (forecast.getTenant().isEmpty() ? "the cluster" : forecast.getTenant())
                + type(forecast).map(type -> ", " + type).orElse("");
    }

    private static void row(Table table, DemandForecast forecast, DemandQuantiles hour) {
        LongFunction<String> amount = value -> amount(forecast.getResource(), value);
        Optional<ForecastError> error = forecast.getErrorsList().stream()
                .filter(tested -> tested.getHorizonHours() == hour.getHorizonHours())
                .findFirst();
        table.row(
                forecast.getTenant().isEmpty() ? ALL : forecast.getTenant(),
                type(forecast).orElse(ALL),
                forecast.getResource(),
                amount.apply(forecast.getHeld()),
                hour.getHorizonHours() + "h",
                amount.apply(hour.getP10()),
                amount.apply(hour.getP50()),
                amount.apply(hour.getP90()),
                error.map(tested -> amount.apply(tested.getLoss())).orElse(""),
                error.map(tested -> amount.apply(tested.getAsNowLoss())).orElse(""),
                error.map(tested -> amount.apply(tested.getAsLastWeekLoss())).orElse(""));
    }

    private static Optional<String> type(DemandForecast forecast) {
        return Optional.of(forecast.getType())
                .filter(type -> type != JobType.JOB_TYPE_UNSPECIFIED)
                .map(type -> type.name().replace("JOB_TYPE_", ""));
    }

    private static String amount(String resource, long value) {
        return resource.equals(Quotas.MEMORY) ? Sizes.about(value) : Quotas.format(resource, (value + 5) / 10 * 10);
    }

    /** A fitted period is a little off; rounding keeps a day from reading 23h59m. */
    private static String period(long millis) {
        long unit = millis < HOUR_MILLIS ? 1_000 : millis < 12 * HOUR_MILLIS ? 60_000 : HOUR_MILLIS;
        return Ages.length((millis + unit / 2) / unit * unit);
    }

    private static Table preallocations(GetForecastResponse response) {
        Table table =
                new Table("PRE-ALLOCATION", "TENANT", "RECURRING JOB", "EVERY", "DUE (UTC)", "EXPIRES (UTC)", "NODES");
        for (Preallocation kept : response.getPreallocationsList()) {
            table.row(
                    kept.getName(),
                    kept.getTenant(),
                    kept.getJob(),
                    period(kept.getPeriodMillis()),
                    Ages.moment(kept.getStartMillis()),
                    Ages.moment(kept.getExpiresMillis()),
                    kept.getNodesCount() == 0 ? "none: " + kept.getReason() : HostRanges.of(kept.getNodesList()));
        }
        return table;
    }
}
