package io.surestate.agent.proc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The machine's processes as {@code /proc} shows them. A process that hangs delays a call once, by a fraction of a second, so the
 * agent thread calls only {@link #daemon}. Thread-safe.
 */
public final class ProcessTable {
    /** Marks every process of a task: {@code ALLOCATION/EPOCH/NODE_ID}. The node id keeps agents on one machine apart. */
    public static final String TOKEN = "SURESTATE_TOKEN";

    private static final int KILL = 9;
    private static final int TERMINATE = 15;

    private final Path proc;
    private final ProcReader reader;
    private final Map<ProcessId, String> lastTokens = new ConcurrentHashMap<>();

    /** Takes an executor that has a thread for each read that hangs. */
    public ProcessTable(Path proc, Executor threads) {
        this.proc = proc;
        this.reader = new ProcReader(proc, threads);
    }

    /** A live process. */
    public record Entry(ProcessId id, ProcessStat stat) {}

    public ProcReader reader() {
        return reader;
    }

    /** Returns the directory of a process. */
    public Path directory(long pid) {
        return proc.resolve(Long.toString(pid));
    }

    /** Finds every live process. */
    public ProcessSnapshot scan() {
        List<Long> pids = new ArrayList<>();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(proc, "[0-9]*")) {
            directories.forEach(
                    directory -> pids.add(Long.valueOf(directory.getFileName().toString())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<Entry> entries = entries(pids);
        lastTokens.keySet().retainAll(entries.stream().map(Entry::id).collect(Collectors.toSet()));
        return new ProcessSnapshot(entries, reader, lastTokens);
    }

    /** Returns the live processes that have these numbers now, in the same order. */
    public List<Entry> entries(List<Long> pids) {
        Map<Long, Optional<ProcessStat>> stats = reader.readAll(pids, "stat", ProcessStat::parse, Duration.ZERO);
        return pids.stream()
                .flatMap(pid -> Objects.requireNonNullElseGet(stats.get(pid), () -> status(pid))
                        .filter(ProcessStat::isLive)
                        .map(stat -> new Entry(new ProcessId(pid, stat.startTicks()), stat))
                        .stream())
                .toList();
    }

    private Optional<ProcessStat> status(long pid) {
        return ProcessStat.parseStatus(ProcReader.text(directory(pid).resolve("status")));
    }

    /** The process that has this number now. */
    public Optional<ProcessId> identify(long pid) {
        return entries(List.of(pid)).stream().map(Entry::id).findFirst();
    }

    /** Returns whether exactly this process lives. */
    public boolean isLive(ProcessId id) {
        return identify(id.pid()).filter(id::matches).isPresent();
    }

    /** Returns the watchdog or a launcher, if exactly this process lives. */
    public Optional<ProcessStat> daemon(ProcessId id) {
        return ProcessStat.ofDaemon(proc, id.pid())
                .filter(stat -> stat.isLive() && stat.startTicks() == id.startTicks());
    }

    /** Sends SIGTERM, unless the process is gone. */
    public void terminate(ProcessId id) {
        signal(id, TERMINATE, ProcessHandle::destroy);
    }

    /** Sends SIGKILL, unless the process is gone. */
    public void kill(ProcessId id) {
        signal(id, KILL, ProcessHandle::destroyForcibly);
    }

    private void signal(ProcessId id, int number, Consumer<ProcessHandle> destroy) {
        identify(id.pid()).filter(id::matches).ifPresent(found -> {
            if (found.startTicks() != ProcessStat.UNKNOWN_START) {
                ProcessHandle.of(id.pid()).ifPresent(destroy);
                return;
            }
            try {
                // A ProcessHandle would read the file that has just not answered.
                Kill.send(number, id.pid());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Whether the process has a handler for this signal, by its number. */
    public boolean catches(long pid, int signal) {
        return signals(pid).filter(actions -> actions.catches(signal)).isPresent();
    }

    public Optional<SignalActions> signals(long pid) {
        return SignalActions.read(proc, pid);
    }

    /** Returns the words of a process's command line, which has none if it cannot be read. */
    public List<String> commandLine(long pid) {
        return reader.read(pid, "cmdline")
                .filter(text -> !text.isEmpty())
                .map(text -> List.of(
                        new String(text.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).split("\0", -1)))
                .orElse(List.of());
    }

    /** Returns the variables of a process, which has none if they cannot be read. */
    public Map<String, String> environment(long pid) {
        return variables(reader.read(pid, "environ").orElse(""));
    }

    static Map<String, String> variables(String environ) {
        Map<String, String> found = new HashMap<>();
        for (String variable : environ.split("\0", -1)) {
            int equals = variable.indexOf('=');
            if (equals > 0) {
                found.put(variable.substring(0, equals), variable.substring(equals + 1));
            }
        }
        return found;
    }

    /** The value of {@link #TOKEN} for an allocation. */
    public static String token(String allocationId, long epoch, String nodeId) {
        return allocationId + "/" + epoch + "/" + nodeId;
    }
}
