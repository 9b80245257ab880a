package io.surestate.agent.power;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The long-term power limits of the processor packages (Linux, Documentation/power/powercap/powercap.rst). */
record RaplLimits(Path sysfs) implements LimitSource {
    private static final String FILE = "constraint_0_power_limit_uw";
    private static final long MICRO = 1_000_000;

    @Override
    public String prefix() {
        return Limit.PACKAGE;
    }

    @Override
    public Map<String, Limit> read() throws IOException {
        Map<String, Limit> limits = new TreeMap<>();
        for (Map.Entry<String, Path> zone : zones().entrySet()) {
            limits.put(
                    zone.getKey(), new Limit(0, (LimitFiles.read(zone.getValue().resolve(FILE)) + MICRO - 1) / MICRO));
        }
        return limits;
    }

    private Map<String, Path> zones() throws IOException {
        Map<String, Path> zones = new TreeMap<>();
        for (Path zone : LimitFiles.list(sysfs.resolve("class/powercap"), "intel-rapl:\\d+")) {
            String name = Files.readString(zone.resolve("name")).strip();
            if (name.matches("package-\\d+.*") && Files.exists(zone.resolve(FILE))) {
                zones.put(Limit.PACKAGE + name.substring("package-".length()), zone);
            }
        }
        return zones;
    }

    @Override
    public void set(String id, long watts) throws IOException {
        Path zone = Optional.ofNullable(zones().get(id)).orElseThrow(() -> new NoSuchFileException(id));
        LimitFiles.write(zone.resolve(FILE), watts * MICRO);
    }
}
