package io.surestate.slurm.report;

import java.util.List;
import java.util.Locale;

/** Lists the units of sreport's option {@code -t}. */
public enum TimeFormat {
    SECPER("Seconds/Percentage of Total", 1_000),
    MINPER("Minutes/Percentage of Total", 60_000),
    HOURPER("Hours/Percentage of Total", 3_600_000),
    SECONDS("Seconds", 1_000),
    MINUTES("Minutes", 60_000),
    HOURS("Hours", 3_600_000),
    PERCENT("Percentage of Total", 1);

    private final String label;
    private final double unitMillis;

    TimeFormat(String label, double unitMillis) {
        this.label = label;
        this.unitMillis = unitMillis;
    }

    /** Parses a name, of which the plain units may be shortened. */
    public static TimeFormat parse(String option, String text) {
        List<String> names = List.of("Seconds", "Minutes", "Hours", "Percent", "SecPer", "MinPer", "HourPer");
        return valueOf(ReportRequest.complete(option, text, names).toUpperCase(Locale.ROOT));
    }

    String heading(boolean ofSeveralTres) {
        return "Usage reported in " + (this == PERCENT ? "" : ofSeveralTres ? "TRES " : "CPU ") + label;
    }

    String of(long millis, long totalMillis) {
        String percent = String.format(Locale.ROOT, "%.2f%%", totalMillis == 0 ? 0 : 100.0 * millis / totalMillis);
        String amount = Long.toString((long) Math.rint(millis / unitMillis));
        return switch (this) {
            case PERCENT -> percent;
            case SECONDS, MINUTES, HOURS -> amount;
            case SECPER, MINPER, HOURPER -> amount + "(" + percent + ")";
        };
    }
}
