package io.surestate.agent.usage;

import io.surestate.agent.discovery.CpuList;
import io.surestate.api.limits.AgentLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Turns the RAPL counters of the processor packages (Linux, Documentation/power/powercap/powercap.rst) into the energy of a
 * millisecond of CPU time. An interval's energy is spread evenly over the time of all online CPUs, so the part of idle CPUs is no
 * task's. {@link #sample} has one thread.
 */
public final class PackageEnergy {
    private static final double MICRO = 1_000_000;

    private final Path sysfs;
    private Map<Path, Counter> last = Map.of();
    private long lastMillis;
    private volatile double joulesPerCpuMilli;

    /** In microjoules; it wraps at its range. */
    private record Counter(long value, long range) {
        long since(Counter before) {
            return value >= before.value ? value - before.value : Math.max(0, range - before.value) + value;
        }
    }

    public PackageEnergy(Path sysfs) {
        this.sysfs = sysfs;
    }

    /** Reads the counters, at this time of a monotonic clock. After a gap, in which one may have wrapped twice, the old rate stays. */
    void sample(long nowMillis) {
        try {
            Map<Path, Counter> now = counters();
            long millis = nowMillis - lastMillis;
            if (!now.isEmpty()
                    && now.keySet().equals(last.keySet())
                    && millis > 0
                    && millis <= AgentLimits.USAGE_AGE_MILLIS_MAX) {
                long microjoules = now.entrySet().stream()
                        .mapToLong(zone -> zone.getValue().since(Objects.requireNonNull(last.get(zone.getKey()))))
                        .sum();
                int cpus = CpuList.parse("online cores", text(sysfs.resolve("devices/system/cpu/online")))
                        .size();
                joulesPerCpuMilli = microjoules / MICRO / millis / Math.max(1, cpus);
            }
            last = now;
            lastMillis = nowMillis;
        } catch (IOException | IllegalArgumentException unknown) {
            // Only root may read the counters.
            last = Map.of();
            joulesPerCpuMilli = 0;
        }
    }

    /** Of this much CPU time in the latest interval; 0 = unknown. Any thread. */
    double joules(long cpuMillis) {
        return Math.max(0, cpuMillis) * joulesPerCpuMilli;
    }

    /** Without the zones that are part of a package, or contain one. */
    private Map<Path, Counter> counters() throws IOException {
        Path root = sysfs.resolve("class/powercap");
        Map<Path, Counter> counters = new HashMap<>();
        if (Files.isDirectory(root)) {
            try (Stream<Path> zones = Files.list(root)) {
                for (Path zone : zones.toList()) {
                    if (String.valueOf(zone.getFileName()).matches("intel-rapl:[0-9]+")
                            && text(zone.resolve("name")).startsWith("package-")) {
                        counters.put(
                                zone,
                                new Counter(
                                        Long.parseLong(text(zone.resolve("energy_uj"))),
                                        Long.parseLong(text(zone.resolve("max_energy_range_uj")))));
                    }
                }
            }
        }
        return counters;
    }

    private static String text(Path file) throws IOException {
        return Files.readString(file).strip();
    }
}
