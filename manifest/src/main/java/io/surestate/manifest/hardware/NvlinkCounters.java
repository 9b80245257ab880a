package io.surestate.manifest.hardware;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the link counters of {@code nvidia-smi nvlink}, by GPU UUID. Omits GPUs without links, inactive links and
 * unsupported counters. Immutable.
 *
 * @param counted by GPU and by counter, such as {@code Link 0: Data Tx}
 */
public record NvlinkCounters(Map<String, Map<String, Long>> counted) {
    /** Nothing is known. */
    public static final NvlinkCounters NONE = new NvlinkCounters(Map.of());
    /** Asks the tool for {@link #bytes}. */
    public static final List<String> TRAFFIC = List.of("nvlink", "-gt", "d");
    /** Asks the tool for {@link #errors}. */
    public static final List<String> ERRORS = List.of("nvlink", "-e");

    private static final long BYTES_PER_KIB = 1 << 10;

    static final Pattern GPU = Pattern.compile("GPU [0-9]{1,4}: .{0,200}\\(UUID: ([^)]{1,100})\\)");
    private static final Pattern DATA = Pattern.compile("(Link [0-9]{1,3}: Data [RT]x): ([0-9]{1,18}) KiB");
    /**
     * NVLink 5 has different error counters, plus some that grow on healthy links: packets and corrected "FEC Errors -
     * N".
     */
    private static final Pattern FAULT = Pattern.compile("(Link [0-9]{1,3}: "
            + "(?:[A-Za-z ]{1,60} Errors|Tx discards|Link recovery (?:successful|failed) events)): ([0-9]{1,14})");

    public NvlinkCounters {
        counted = Map.copyOf(counted);
    }

    /** Parses the traffic since the driver was loaded. A count in bytes may wrap around, which leaves its increase right. */
    public static NvlinkCounters bytes(String output) {
        return read(output, DATA, BYTES_PER_KIB);
    }

    /** Parses the error counts since the driver was loaded or the counters were reset. */
    public static NvlinkCounters errors(String output) {
        return read(output, FAULT, 1);
    }

    private static NvlinkCounters read(String output, Pattern counter, long unit) {
        Map<String, Map<String, Long>> counted = new HashMap<>();
        String gpu = "";
        for (String line : output.lines().map(String::strip).toList()) {
            Matcher heading = GPU.matcher(line);
            Matcher count = counter.matcher(line);
            if (heading.matches()) {
                gpu = heading.group(1);
            } else if (count.matches()) {
                counted.computeIfAbsent(gpu, first -> new HashMap<>())
                        .put(count.group(1), Long.parseLong(count.group(2)) * unit);
            }
        }
        return new NvlinkCounters(counted);
    }

    public boolean isEmpty() {
        return counted.isEmpty();
    }

    /** On all links of a GPU. */
    public long total(String gpu) {
        return of(gpu).values().stream().mapToLong(Long::longValue).sum();
    }

    /** Sums the increase of counters that existed before and were not reset. */
    public long addedSince(NvlinkCounters before, String gpu) {
        Map<String, Long> then = before.of(gpu);
        return of(gpu).entrySet().stream()
                .mapToLong(now -> now.getValue() - then.getOrDefault(now.getKey(), now.getValue()))
                .filter(added -> added > 0)
                .sum();
    }

    private Map<String, Long> of(String gpu) {
        return counted.getOrDefault(gpu, Map.of());
    }
}
