package io.surestate.agent.telemetry;

import io.surestate.api.v1.HostReading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the kernel's figures of the whole machine, as Slurm's commands show them. */
final class HostReadings {

    private static final Pattern FREE = Pattern.compile("^MemFree: +([0-9]{1,15}) kB$", Pattern.MULTILINE);

    private HostReadings() {}

    /** Returns nothing if the load average is negative, which means unknown, or if the kernel tells no free memory. */
    static Optional<HostReading> read(double load) {
        try {
            Matcher free = FREE.matcher(Files.readString(Path.of("/proc/meminfo")));
            return load < 0 || !free.find()
                    ? Optional.empty()
                    : Optional.of(HostReading.newBuilder()
                            .setLoadHundredths((int) Math.round(load * 100))
                            .setMemoryFreeBytes(Long.parseLong(free.group(1)) << 10)
                            .setArchitecture(System.getProperty("os.arch").replace("amd64", "x86_64"))
                            .build());
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
