package io.surestate.agent.watchdog;

import io.surestate.agent.host.Scripts;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watchdog as a Perl process in a session of its own. Agent thread only.
 *
 * <p>Agent and watchdog share one small directory. The agent replaces {@code state} when other tasks are to be guarded, and writes {@code deadline} in place: a task
 * that fills the disk must not end the lease for all others. The watchdog writes {@code pid} once and {@code beat}, the time it saw, every round. Each agent process starts a watchdog of its own version; the older one leaves when it finds another's
 * number in {@code pid}, so that there is no moment without one.
 */
public final class ProcessWatchdog implements TaskWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessWatchdog.class);
    private static final long BEAT_MILLIS_MAX = 3_000;
    private static final long RELAUNCH_MILLIS = 2_000;

    private final Settings settings;
    private final ProcessTable table;
    private final Path script;
    private final long lastDeadlineMillis;
    /** The guarded tasks as last written for the watchdog. */
    private List<String> reported;

    private boolean pendingUpdate;
    private boolean launched;
    private long launchedMillis;
    private long beatMillis;

    /**
     * The watchdog's settings.
     *
     * @param directory of the watchdog alone
     * @param tasksDir the tasks' directories
     * @param nodeId part of each task's token
     * @param agent this process
     * @param own whether the agent starts it; false = a service manager does
     */
    public record Settings(Path directory, Path tasksDir, String nodeId, String bootId, ProcessId agent, boolean own) {}

    public ProcessWatchdog(Settings settings, ProcessTable table) {
        this.settings = settings;
        this.table = table;
        try {
            Files.createDirectories(settings.directory());
            script = Scripts.install(ProcessWatchdog.class, "keeper.pl", settings.directory());
            List<String> before = stateOfThisBoot();
            long renewed = text(deadline())
                    .flatMap(line -> number(line.split(" ", -1)[0]))
                    .orElse(0L);
            lastDeadlineMillis = before.isEmpty() ? 0 : Math.max(renewed, Long.parseLong(before.get(0)));
            renew(lastDeadlineMillis);
            reported = before.stream().skip(2).toList();
            if (before.isEmpty()) {
                write(lastDeadlineMillis, reported);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> stateOfThisBoot() throws IOException {
        Path boot = settings.directory().resolve("boot");
        boolean same = text(boot).filter(settings.bootId()::equals).isPresent();
        if (!same) {
            // The file "pid" stays: a watchdog that systemd has already started would exit without it.
            for (String name : List.of("state", "deadline", "beat")) {
                Files.deleteIfExists(settings.directory().resolve(name));
            }
            Files.writeString(boot, settings.bootId() + "\n");
        }
        Path state = settings.directory().resolve("state");
        return Files.exists(state) ? Files.readAllLines(state, StandardCharsets.UTF_8) : List.of();
    }

    @Override
    public long lastDeadlineMillis() {
        return lastDeadlineMillis;
    }

    @Override
    public boolean alive(long nowMillis) {
        boolean healthy = isHealthy(nowMillis);
        boolean wanted = !launched || (!healthy && nowMillis - launchedMillis >= RELAUNCH_MILLIS);
        if (settings.own() && wanted) {
            launch(nowMillis);
        }
        return healthy;
    }

    private void launch(long nowMillis) {
        if (launched) {
            LOG.warn("Task watchdog restarted: last heartbeat at {} ms", beatMillis);
        }
        launched = true;
        launchedMillis = nowMillis;
        try {
            Scripts.launch(script, List.of(settings.directory().toAbsolutePath().toString()));
        } catch (IOException e) {
            LOG.error("Task watchdog failed to start: {}", e.toString());
        }
    }

    private boolean isHealthy(long nowMillis) {
        // The watchdog writes its beat in place: what is read in the middle of that is no number.
        text(settings.directory().resolve("beat"))
                .flatMap(ProcessWatchdog::number)
                .ifPresent(beat -> beatMillis = beat);
        boolean running = text(settings.directory().resolve("pid"))
                .flatMap(ProcessId::parse)
                .flatMap(table::daemon)
                .filter(stat -> !stat.isStopped())
                .isPresent();
        return running && nowMillis - beatMillis < BEAT_MILLIS_MAX;
    }

    @Override
    public boolean update(long deadlineMillis, List<GuardedTask> tasks) {
        List<String> lines = tasks.stream()
                .map(task -> ProcessTable.token(task.allocationId(), task.epoch(), settings.nodeId()) + " "
                        + settings.tasksDir().toAbsolutePath().resolve(task.allocationId()))
                .toList();
        try {
            renew(deadlineMillis);
            if (!lines.equals(reported)) {
                write(deadlineMillis, lines);
                reported = lines;
            }
            pendingUpdate = false;
        } catch (IOException e) {
            if (!pendingUpdate) {
                LOG.error("Task watchdog not updated with {} tasks: {}", lines.size(), e.toString());
            }
            pendingUpdate = true;
        }
        return !pendingUpdate;
    }

    private Path deadline() {
        return settings.directory().resolve("deadline");
    }

    /** Fixed length, so that it needs no new disk space; written twice, so that the watchdog detects a torn read. */
    private void renew(long deadlineMillis) throws IOException {
        ProcessId agent = settings.agent();
        String line = String.format(
                Locale.ROOT, "%019d %<019d %-10d %-20d%n", deadlineMillis, agent.pid(), agent.startTicks());
        try (FileChannel file = FileChannel.open(deadline(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(StandardCharsets.US_ASCII.encode(line));
        }
    }

    private void write(long deadlineMillis, List<String> tasks) throws IOException {
        StringBuilder text = new StringBuilder();
        text.append(deadlineMillis).append('\n');
        text.append(settings.agent().pid())
                .append(' ')
                .append(settings.agent().startTicks())
                .append('\n');
        tasks.forEach(task -> text.append(task).append('\n'));
        Path fresh = settings.directory().resolve("state.tmp");
        Files.writeString(fresh, text);
        Files.move(
                fresh,
                settings.directory().resolve("state"),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    private static Optional<String> text(Path file) {
        try {
            String text = Files.readString(file, StandardCharsets.US_ASCII);
            return text.endsWith("\n") ? Optional.of(text.strip()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<Long> number(String text) {
        try {
            return Optional.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
