package io.surestate.agent.launch;

import io.surestate.agent.host.Scripts;
import io.surestate.api.limits.AgentLimits;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fork server for task launchers, far cheaper than spawning each from the JVM. It exits with the agent; launchers and
 * tasks live on. Thread-safe.
 *
 * <p>No start is lost: requests that a dead fork server had not handled are resent to the next.
 */
public final class Spawner implements AutoCloseable {
    public static final String LAUNCHER = "launcher.pl";

    private static final Logger LOG = LoggerFactory.getLogger(Spawner.class);

    private final Path script;
    private final Path tasksDir;
    /** The claim of each requested start, by task, until the task is forgotten. */
    private final Map<String, Path> reported = new ConcurrentHashMap<>();

    private volatile Optional<Process> running = Optional.empty();
    private boolean closed;

    /** @param tasksDir absolute */
    public Spawner(Path script, Path tasksDir) {
        this.script = script;
        this.tasksDir = tasksDir;
    }

    /** Has the task's launcher started as soon as the machine gets to it. May wait for a busy machine. */
    synchronized void launch(TaskDirectory directory, String incarnation) throws IOException {
        if (closed) {
            throw new IOException("spawner: closed (expected: no start after the end)");
        }
        reported.put(directory.id(), directory.claim(incarnation));
        if (running.filter(Process::isAlive).isPresent()) {
            deliver(directory.id());
        } else {
            restart();
        }
    }

    /** Whether the fork server died with requests possibly pending. Non-blocking. */
    public boolean isLost() {
        return running.isPresent() && !running.get().isAlive() && !reported.isEmpty();
    }

    /** Restarts a dead fork server. */
    public synchronized void revive() {
        if (closed || !isLost()) {
            return;
        }
        LOG.warn("Task spawner restarted");
        try {
            restart();
        } catch (IOException e) {
            LOG.warn("Task spawner failed to start: {}", e.toString());
        }
    }

    /** The task is over; never waits. */
    public void forget(String task) {
        reported.remove(task);
    }

    private void restart() throws IOException {
        running = Optional.of(Scripts.start(
                List.of(
                        "perl",
                        script.toString(),
                        "spawn",
                        tasksDir.toString(),
                        Long.toString(AgentLimits.OUTPUT_FILE_BYTES_MAX)),
                ProcessBuilder.Redirect.PIPE));
        // A duplicate request is harmless: the claim is won only once.
        reported.keySet().forEach(this::deliver);
    }

    private void deliver(String task) {
        Path claim = reported.get(task);
        if (claim == null || Files.exists(claim)) {
            return;
        }
        OutputStream input = running.orElseThrow().getOutputStream();
        try {
            input.write((task + " " + claim.getFileName() + "\n").getBytes(StandardCharsets.US_ASCII));
            input.flush();
        } catch (IOException e) {
            // It is resent to the next fork server.
            LOG.warn("Launcher pipe error: {}", e.toString());
        }
    }

    /** Stops the fork server once it has handled all requests. */
    @Override
    public synchronized void close() {
        closed = true;
        try {
            if (running.isPresent()) {
                running.get().getOutputStream().close();
            }
        } catch (IOException e) {
            LOG.warn("Launcher pipe error: {}", e.toString());
        }
    }
}
