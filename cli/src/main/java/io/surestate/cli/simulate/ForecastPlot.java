package io.surestate.cli.simulate;

import io.surestate.api.Quotas;
import io.surestate.api.v1.DemandForecast;
import io.surestate.api.v1.DemandQuantiles;
import io.surestate.api.v1.GetForecastResponse;
import io.surestate.command.output.Ages;
import io.surestate.sim.report.Chart;
import io.surestate.sim.report.Curves;
import io.surestate.sim.report.Line;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Plots each demand forecast after the last week's usage, as the simulator plots its curves. Immutable. */
public final class ForecastPlot {
    private static final double GIBIBYTE = 1L << 30;
    private static final double MILLI = 1_000;

    private final PlotFile file;

    /** @param file as given to {@code --plot}, and checked at once; empty = none */
    public ForecastPlot(String file) {
        this.file = PlotFile.of(file);
    }

    public void write(GetForecastResponse response, Function<DemandForecast, String> title) {
        file.write(() -> curves(response, title));
    }

    private static Curves curves(GetForecastResponse response, Function<DemandForecast, String> title) {
        return new Curves(
                "Resources held by jobs",
                "Hourly means, forecast from " + Ages.moment(response.getOriginMillis()) + " UTC on.",
                response.getForecastsList().stream()
                        .map(one -> chart(one, title.apply(one)))
                        .toList());
    }

    private static Chart chart(DemandForecast forecast, String title) {
        boolean memory = forecast.getResource().equals(Quotas.MEMORY);
        double unit = memory ? GIBIBYTE : MILLI;
        List<DemandQuantiles> hours = forecast.getHoursList();
        return new Chart(
                title,
                "hours",
                memory ? "GiB" : forecast.getResource(),
                false,
                List.of(
                        line(
                                "held",
                                -forecast.getPastCount(),
                                Stream.concat(forecast.getPastList().stream(), Stream.of(forecast.getHeld())),
                                unit),
                        line("p90", 1, hours.stream().map(DemandQuantiles::getP90), unit),
                        line("p50", 1, hours.stream().map(DemandQuantiles::getP50), unit),
                        line("p10", 1, hours.stream().map(DemandQuantiles::getP10), unit)));
    }

    private static Line line(String name, int firstHour, Stream<Long> amounts, double unit) {
        double[] y = amounts.mapToDouble(amount -> amount / unit).toArray();
        return new Line(
                name,
                IntStream.range(firstHour, firstHour + y.length)
                        .asDoubleStream()
                        .toArray(),
                y);
    }
}
