package io.surestate.agent.proc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What signals do to a process, by {@code /proc/PID/status}. Source: proc_pid_status(5), pid_namespaces(7).
 *
 * @param caught a bit for each signal that has a handler, from signal 1 on
 * @param spared likewise those that are ignored or blocked
 * @param first whether it is the first process of a process namespace, which the kernel keeps signals without a handler from, but for SIGKILL
 * @param parent its parent's PID
 */
public record SignalActions(long caught, long spared, boolean first, long parent) {
    private static final int HEX = 16;

    /** Empty where there is no such process. */
    public static Optional<SignalActions> read(Path proc, long pid) {
        try (Stream<String> lines = Files.lines(proc.resolve(pid + "/status"), StandardCharsets.ISO_8859_1)) {
            Map<String, String> values = lines.filter(
                            line -> line.startsWith("Sig") || line.startsWith("NSpid:") || line.startsWith("PPid:"))
                    .map(line -> line.split(":", 2))
                    .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1].strip()));
            return Optional.of(new SignalActions(
                    bits(values, "SigCgt"),
                    bits(values, "SigIgn") | bits(values, "SigBlk"),
                    values.getOrDefault("NSpid", "").endsWith("\t1"),
                    Long.parseLong(values.getOrDefault("PPid", "0"))));
        } catch (IOException | UncheckedIOException | NumberFormatException gone) {
            return Optional.empty();
        }
    }

    private static long bits(Map<String, String> values, String name) {
        return Long.parseUnsignedLong(values.getOrDefault(name, "0"), HEX);
    }

    /** Whether it has a handler for this signal, by its number. */
    public boolean catches(int signal) {
        return (caught >>> (signal - 1) & 1) == 1;
    }

    /** Whether the signal does what it does by default. */
    public boolean takes(int signal) {
        return ((caught | spared) >>> (signal - 1) & 1) == 0;
    }
}
