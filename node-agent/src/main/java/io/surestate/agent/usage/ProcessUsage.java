package io.surestate.agent.usage;

import io.surestate.agent.proc.ProcReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    /** The kernel walks all pages of a process to sum up its memory. */
    private static final Duration MEMORY_PATIENCE = Duration.ofSeconds(10);

    /** Returns the usage of each process, without those that are gone. A process whose memory map is locked shows no memory. */
    static Map<Long, ProcessUsage> read(ProcReader reader, List<Long> pids) {
        Map<Long, Optional<Long>> ticks = reader.readAll(pids, "stat", ProcessUsage::ticks, Duration.ZERO);
        Map<Long, Long> memory = reader.readAll(pids, "smaps_rollup", ProcessUsage::bytes, MEMORY_PATIENCE);
        Map<Long, ProcessUsage> usage = new HashMap<>();
        ticks.forEach((pid, found) -> found.ifPresent(
                used -> usage.put(pid, new ProcessUsage(used * TICK_MILLIS, memory.getOrDefault(pid, 0L)))));
        return usage;
    }

    private static Optional<Long> ticks(String stat) {
        try {
            return Optional.of(
                    Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                            .skip(TIMES)
                            .limit(4)
                            .mapToLong(Long::parseLong)
                            .sum());
        } catch (IndexOutOfBoundsException | NumberFormatException gone) {
            return Optional.empty();
        }
    }

    private static long bytes(String rollup) {
        return MEMORY.matcher(rollup)
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)) << 10)
                .sum();
    }

    ProcessUsage plus(ProcessUsage other) {
        return new ProcessUsage(cpuMillis + other.cpuMillis, memoryBytes + other.memoryBytes);
    }
}
