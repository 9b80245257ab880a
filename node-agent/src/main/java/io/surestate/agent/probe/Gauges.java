package io.surestate.agent.probe;

import io.surestate.api.MetricSelector;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads samples from a page in the text format of Prometheus or OpenMetrics. Pure. */
final class Gauges {
    /** A name may be quoted. */
    private static final Pattern LABEL = Pattern.compile(
            "\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s=,\"]++))\\s*+(?:=\\s*+\"((?:[^\"\\\\]++|\\\\.)*+)\"\\s*+)?,?");

    private static final String TYPE = "# TYPE ";

    private Gauges() {}

    /**
     * The sum of all series that these selectors match. A gauge that the page declares without a series is 0, as before its first request.
     *
     * @throws IOException if one is missing, or has a value that is no load
     */
    static double sum(String page, List<String> texts) throws IOException {
        List<MetricSelector> selectors = new ArrayList<>();
        for (String text : texts) {
            selectors.add(MetricSelector.parse(text).orElseThrow(() -> new IOException("no metric " + text)));
        }
        Set<String> missing =
                selectors.stream().map(MetricSelector::name).collect(Collectors.toCollection(TreeSet::new));
        double sum = 0;
        for (Iterator<String> lines = page.lines().iterator(); lines.hasNext(); ) {
            String line = lines.next().strip();
            for (MetricSelector selector : selectors) {
                String name = selector.name();
                if (hasName(line, 0, name)) {
                    missing.remove(name);
                    sum += sample(selector, line.substring(name.length()).strip());
                } else if (line.startsWith(TYPE) && hasName(line, TYPE.length(), name)) {
                    missing.remove(name);
                }
            }
        }
        if (!missing.isEmpty()) {
            throw new IOException("no metric " + String.join(", ", missing));
        }
        return sum;
    }

    private static boolean hasName(String line, int at, String name) {
        int end = at + name.length();
        return line.startsWith(name, at) && line.length() > end && "{ \t".indexOf(line.charAt(end)) >= 0;
    }

    /** The value of a series, which is given without its name, or 0 if the selector does not match it. */
    private static double sample(MetricSelector selector, String series) throws IOException {
        int end = labelsEnd(series);
        return selector.conditions().isEmpty() || matches(selector, labels(series.substring(0, end)))
                ? value(selector.name(), series.substring(end).strip())
                : 0;
    }

    /** The position after the closing brace; 0 = there is none. Quoted text may hold braces and escaped quotes. */
    private static int labelsEnd(String series) {
        boolean quoted = false;
        boolean escaped = false;
        for (int at = 0; series.startsWith("{") && at < series.length(); at++) {
            char next = series.charAt(at);
            if (next == '}' && !quoted) {
                return at + 1;
            }
            quoted ^= next == '"' && !escaped;
            escaped = next == '\\' && !escaped;
        }
        return 0;
    }

    /** Parses labels in their braces, or the empty text. */
    private static Map<String, String> labels(String braced) {
        Map<String, String> labels = new HashMap<>();
        Matcher label = LABEL.matcher(braced);
        for (int at = 1;
                at < braced.length() && label.region(at, braced.length() - 1).lookingAt();
                at = label.end()) {
            labels.put(
                    Objects.requireNonNullElse(label.group(1), label.group(2)),
                    Objects.requireNonNullElse(label.group(3), ""));
        }
        return labels;
    }

    private static boolean matches(MetricSelector selector, Map<String, String> labels) {
        return selector.conditions().stream()
                .allMatch(condition ->
                        labels.getOrDefault(condition.label(), "").equals(condition.value()) == condition.equal());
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
