package io.surestate.testkit.compat;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a page of metrics holds: a line for each metric with its type, and for each series with its labels. Pure. */
final class MetricOffer {
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (\\S+)");
    private static final Pattern SERIES = Pattern.compile("([A-Za-z_:][A-Za-z0-9_:]*)(?:\\{(.*)})? \\S+");
    private static final Pattern LABEL = Pattern.compile("([A-Za-z_][A-Za-z0-9_]*)=\"(?:[^\"\\\\]|\\\\.)*\"");
    /** The tables of nodes and devices have only gauges, and no columns for type and labels. */
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(surestate_\\w+)` \\|(?: (\\w+) \\|([^|]*)\\|)?");

    private static final Pattern NAME = Pattern.compile("\\w+");
    /** There only once the collector has done something, under names that depend on which one it is. */
    private static final String COLLECTIONS = "jvm_gc_";

    private MetricOffer() {}

    /**
     * Adds a page.
     *
     * @param path where it is found
     * @param text in the Prometheus format
     */
    static void add(String path, String text, Offer offer) {
        text.lines().filter(line -> !line.contains(COLLECTIONS)).forEach(line -> {
            Matcher type = TYPE.matcher(line);
            Matcher series = SERIES.matcher(line);
            if (type.matches()) {
                offer.add(path + ": " + type.group(1) + " " + type.group(2));
            } else if (series.matches()) {
                offer.add(path + ": " + series.group(1) + labels(series.group(2)));
            }
        });
    }

    /** The metrics of the generated reference page, with their types and each of their labels. */
    static Offer declared(String reference) {
        Offer offer = new Offer();
        ROW.matcher(reference).results().forEach(row -> {
            offer.add(row.group(1) + " " + Objects.requireNonNullElse(row.group(2), "gauge"));
            NAME.matcher(Objects.requireNonNullElse(row.group(3), ""))
                    .results()
                    .forEach(label -> offer.add(row.group(1) + "{" + label.group() + "}"));
        });
        return offer;
    }

    private static String labels(String text) {
        return text == null
                ? "{}"
                : LABEL.matcher(text)
                        .results()
                        .map(label -> label.group(1))
                        .sorted()
                        .collect(Collectors.joining(",", "{", "}"));
    }
}
