package io.surestate.agent.usage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What processes use now. Source: proc_pid_stat(5) and proc_pid_smaps(5).
 *
 * @param cpuMillis including the children that they have waited for
 * @param memoryBytes anonymous and shared memory; a page that several of them map counts once
 */
record ProcessUsage(long cpuMillis, long memoryBytes) {

    /** USER_HZ is 100 on every supported architecture. */
    private static final long TICK_MILLIS = 10;

    /** Position of utime after the name; stime, cutime and cstime follow. */
    private static final int TIMES = 11;

    private static final Pattern MEMORY = Pattern.compile("(?m)^Pss_(?:Anon|Shmem): +([0-9]+) kB");

    /** Empty if the process is gone. */
    static Optional<ProcessUsage> read(Path proc, long pid) {
        try {
            String stat = Files.readString(proc.resolve(pid + "/stat"), StandardCharsets.ISO_8859_1);
            long ticks = Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                    .skip(TIMES)
                    .limit(4)
                    .mapToLong(Long::parseLong)
                    .sum();
            long kibibytes = MEMORY.matcher(
                            Files.readString(proc.resolve(pid + "/smaps_rollup"), StandardCharsets.ISO_8859_1))
                    .results()
                    .mapToLong(line -> Long.parseLong(line.group(1)))
                    .sum();
            return Optional.of(new ProcessUsage(ticks * TICK_MILLIS, kibibytes << 10));
        } catch (IOException | IndexOutOfBoundsException | NumberFormatException gone) {
            return Optional.empty();
        }
    }

    ProcessUsage plus(ProcessUsage other) {
        return new ProcessUsage(cpuMillis + other.cpuMillis, memoryBytes + other.memoryBytes);
    }
}
