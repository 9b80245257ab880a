package io.surestate.cli.forecast;

import io.surestate.api.v1.DemandForecast;
import io.surestate.api.v1.DemandQuantiles;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/** Draws the latest hours and a forecast in ASCII. Pure. */
final class TerminalPlot {
    static final String LEGEND = "# held, * p50, : p10 to p90";

    private static final int ROWS = 6;
    private static final int COLUMNS_MAX = 72;

    /** The means of one column's hours; of the past, all three are what was held. */
    private record Column(boolean past, double low, double median, double high) {
        char at(int row, double top) {
            if (past) {
                return median > 0 && row <= row(median, top) ? '#' : ' ';
            }
            if (row == row(median, top)) {
                return '*';
            }
            return row >= row(low, top) && row <= row(high, top) ? ':' : ' ';
        }

        private static long row(double amount, double top) {
            return Math.round(amount / top * (ROWS - 1));
        }
    }

    private TerminalPlot() {}

    /** Shows at most as many past hours as it forecasts. */
    static String of(DemandForecast forecast, LongFunction<String> amount) {
        int hours = forecast.getHoursCount();
        int step = Math.max(1, (2 * hours + COLUMNS_MAX - 1) / COLUMNS_MAX);
        int pastHours = Math.min(hours, forecast.getPastCount()) / step * step;
        List<Column> columns = new ArrayList<>();
        for (int from = forecast.getPastCount() - pastHours; from < forecast.getPastCount(); from += step) {
            double held = mean(forecast.getPastList().subList(from, from + step), Long::longValue);
            columns.add(new Column(true, held, held, held));
        }
        for (int from = 0; from < hours; from += step) {
            List<DemandQuantiles> some = forecast.getHoursList().subList(from, Math.min(hours, from + step));
            columns.add(new Column(
                    false,
                    mean(some, DemandQuantiles::getP10),
                    mean(some, DemandQuantiles::getP50),
                    mean(some, DemandQuantiles::getP90)));
        }
        double top =
                Math.max(1, columns.stream().mapToDouble(Column::high).max().orElse(0));
        String label = amount.apply(Math.round(top));
        StringBuilder plot = new StringBuilder();
        for (int row = ROWS - 1; row >= 0; row--) {
            StringBuilder line =
                    new StringBuilder(row == ROWS - 1 ? label : right(row == 0 ? "0" : "", label.length()));
            line.append(" |");
            for (Column column : columns) {
                line.append(column.at(row, top));
            }
            plot.append(line.toString().stripTrailing()).append('\n');
        }
        return plot + " ".repeat(label.length() + 2) + axis(pastHours, hours, pastHours / step, columns.size()) + "\n";
    }

    private static String axis(int pastHours, int hours, int pastColumns, int columns) {
        String first = "-" + pastHours + "h";
        String left = (first.length() < pastColumns ? first : "");
        left += right("now", pastColumns - left.length() + "now".length());
        return left + right(" +" + hours + "h", columns - left.length());
    }

    private static String right(String text, int width) {
        return " ".repeat(Math.max(0, width - text.length())) + text;
    }

    private static <T> double mean(List<T> values, ToLongFunction<T> amount) {
        return values.stream().mapToLong(amount).average().orElse(0);
    }
}
