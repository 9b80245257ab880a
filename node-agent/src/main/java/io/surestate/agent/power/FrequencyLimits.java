package io.surestate.agent.power;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** The highest frequency of each core (Linux, Documentation/admin-guide/pm/cpufreq.rst). */
record FrequencyLimits(Path sysfs) implements LimitSource {
    private static final String CPUS = "devices/system/cpu";
    private static final String FILE = "cpufreq/scaling_max_freq";

    @Override
    public String prefix() {
        return Limit.CORE;
    }

    @Override
    public Map<String, Limit> read() throws IOException {
        Map<String, Limit> limits = new TreeMap<>();
        for (Path cpu : LimitFiles.list(sysfs.resolve(CPUS), "cpu\\d+")) {
            if (Files.exists(cpu.resolve(FILE)) && isOwn(cpu)) {
                limits.put(
                        Limit.CORE + number(cpu),
                        new Limit(
                                LimitFiles.read(cpu.resolve("cpufreq/cpuinfo_min_freq")),
                                LimitFiles.read(cpu.resolve(FILE))));
            }
        }
        return limits;
    }

    /** Not if it is offline, or its limit would slow other cores too. */
    private static boolean isOwn(Path cpu) {
        try {
            return Files.readString(cpu.resolve("cpufreq/affected_cpus"))
                    .strip()
                    .equals(number(cpu));
        } catch (IOException offline) {
            return false;
        }
    }

    private static String number(Path cpu) {
        return String.valueOf(cpu.getFileName()).substring("cpu".length());
    }

    @Override
    public void set(String id, long kilohertz) throws IOException {
        LimitFiles.write(
                sysfs.resolve(CPUS)
                        .resolve("cpu" + id.substring(Limit.CORE.length()))
                        .resolve(FILE),
                kilohertz);
    }
}
