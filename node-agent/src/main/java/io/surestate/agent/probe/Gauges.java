package io.surestate.agent.probe;

import io.surestate.api.MetricSelector;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads samples from a page in the text format of Prometheus or OpenMetrics. Pure. */
final class Gauges {
    private static final Pattern LABEL =
            Pattern.compile("\\s*+([^\\s=,}]++)\\s*+=\\s*+\"((?:[^\"\\\\]++|\\\\.)*+)\"\\s*+,?");

    private Gauges() {}

    /**
     * The sum of all series that these selectors match. A gauge that the page declares without a series is 0, as before its first request.
     *
     * @throws IOException if one is missing, or has a value that is no load
     */
    static double sum(String page, List<String> selectors) throws IOException {
        double sum = 0;
        for (String text : selectors) {
            sum += sum(page, MetricSelector.parse(text).orElseThrow(() -> new IOException("no metric " + text)));
        }
        return sum;
    }

    private static double sum(String page, MetricSelector selector) throws IOException {
        String name = selector.name();
        boolean found = false;
        double sum = 0;
        for (Iterator<String> lines = page.lines().iterator(); lines.hasNext(); ) {
            String line = lines.next().strip();
            found |= line.startsWith("# TYPE " + name + " ");
            if (line.startsWith(name)
                    && line.length() > name.length()
                    && "{ \t".indexOf(line.charAt(name.length())) >= 0) {
                found = true;
                Map<String, String> labels = new HashMap<>();
                String rest = afterLabels(line.substring(name.length()).strip(), labels);
                sum += matches(selector, labels) ? value(name, rest) : 0;
            }
        }
        if (!found) {
            throw new IOException("no metric " + name);
        }
        return sum;
    }

    private static boolean matches(MetricSelector selector, Map<String, String> labels) {
        return selector.conditions().stream()
                .allMatch(condition ->
                        labels.getOrDefault(condition.label(), "").equals(condition.value()) == condition.equal());
    }

    /** Collects the labels. A value may hold braces and escaped quotes. */
    private static String afterLabels(String rest, Map<String, String> labels) {
        Matcher label = LABEL.matcher(rest);
        int at = 1;
        for (; rest.startsWith("{") && label.region(at, rest.length()).lookingAt(); at = label.end()) {
            labels.put(label.group(1), label.group(2));
        }
        String tail = rest.substring(Math.min(at, rest.length())).strip();
        return rest.startsWith("{") && tail.startsWith("}") ? tail.substring(1).strip() : rest;
    }

    /** A timestamp may follow the value. */
    private static double value(String name, String rest) throws IOException {
        String number = rest.split("[ \t]", 2)[0];
        double value = number.length() <= 64 && number.matches("[-+]?([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][-+]?[0-9]+)?")
                ? Double.parseDouble(number)
                : Double.NaN;
        if (!Double.isFinite(value) || value < 0) {
            throw new IOException("metric " + name + " is no number of 0 or more");
        }
        return value;
    }
}
