package io.surestate.agent.proc;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The machine's processes as {@code /proc} shows them. Stateless. */
public final class ProcessTable {
    /** Marks every process of a task: {@code ALLOCATION/EPOCH/NODE_ID}. The node id keeps agents on one machine apart. */
    public static final String TOKEN = "SURESTATE_TOKEN";

    private final Path proc;

    public ProcessTable(Path proc) {
        this.proc = proc;
    }

    /**
     * A process that is not a zombie. Its environment is read when first asked for. Thread-safe.
     */
    public final class Entry {
        private final ProcessId id;
        private final long session;
        private Optional<Map<String, String>> environment = Optional.empty();

        private Entry(ProcessId id, long session) {
            this.id = id;
            this.session = session;
        }

        public ProcessId id() {
            return id;
        }

        /** Its session's id. */
        public long session() {
            return session;
        }

        /** The variables whose names begin with {@code SURESTATE_}; none where they may not be read or the process is gone. */
        public synchronized Map<String, String> environment() {
            if (environment.isEmpty()) {
                environment = Optional.of(readEnvironment(id.pid()));
            }
            return environment.get();
        }

        public Optional<String> token() {
            return Optional.ofNullable(environment().get(TOKEN));
        }
    }

    /** Every live process. */
    public List<Entry> scan() {
        List<Entry> entries = new ArrayList<>();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(proc, "[0-9]*")) {
            for (Path directory : directories) {
                entry(Long.parseLong(directory.getFileName().toString())).ifPresent(entries::add);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return entries;
    }

    private Optional<Entry> entry(long pid) {
        return live(pid).map(stat -> new Entry(new ProcessId(pid, stat.startTicks()), stat.session()));
    }

    /** Whether exactly this process lives and is no zombie. */
    public boolean isLive(ProcessId id) {
        return find(id).isPresent();
    }

    /** Whether exactly this process lives and is neither a zombie nor stopped. */
    public boolean isRunning(ProcessId id) {
        return find(id).filter(stat -> !stat.isStopped()).isPresent();
    }

    /** Whether the process has a handler for this signal, by its number. */
    public boolean catches(long pid, int signal) {
        return signals(pid).filter(actions -> actions.catches(signal)).isPresent();
    }

    public Optional<SignalActions> signals(long pid) {
        return SignalActions.read(proc, pid);
    }

    /** Whether the first word of a process's command line is this one. */
    public boolean runs(long pid, String program) {
        byte[] word = (program + "\0").getBytes(StandardCharsets.UTF_8);
        try (InputStream line = Files.newInputStream(proc.resolve(pid + "/cmdline"))) {
            return Arrays.equals(line.readNBytes(word.length), word);
        } catch (IOException gone) {
            return false;
        }
    }

    /** The process that has this number now. */
    public Optional<ProcessId> identify(long pid) {
        return live(pid).map(stat -> new ProcessId(pid, stat.startTicks()));
    }

    private Optional<ProcessStat> find(ProcessId id) {
        return live(id.pid()).filter(stat -> stat.startTicks() == id.startTicks());
    }

    private Optional<ProcessStat> live(long pid) {
        return ProcessStat.read(proc, pid).filter(ProcessStat::isLive);
    }

    private Map<String, String> readEnvironment(long pid) {
        Map<String, String> found = new HashMap<>();
        try {
            String text = Files.readString(proc.resolve(pid + "/environ"), StandardCharsets.ISO_8859_1);
            for (String variable : text.split("\0", -1)) {
                int equals = variable.indexOf('=');
                if (equals > 0 && variable.startsWith("SURESTATE_")) {
                    found.put(variable.substring(0, equals), variable.substring(equals + 1));
                }
            }
        } catch (IOException unreadable) {
            return Map.of();
        }
        return found;
    }

    /** The value of {@link #TOKEN} for an allocation. */
    public static String token(String allocationId, long epoch, String nodeId) {
        return allocationId + "/" + epoch + "/" + nodeId;
    }
}
