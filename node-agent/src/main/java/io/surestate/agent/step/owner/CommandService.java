package io.surestate.agent.step.owner;

import io.surestate.agent.core.BootClock;
import io.surestate.agent.host.Account;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Scripts;
import io.surestate.agent.host.Tools;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts {@code surestate-commands} for the first srun of a node that has no command service. It is never root, counts towards no job's
 * memory, and ends with the agent. Thread-safe.
 */
public final class CommandService {
    private static final Logger LOG = LoggerFactory.getLogger(CommandService.class);
    private static final String ACCOUNT = "surestate-commands";

    /** Distributions give this number to no account. The service must not be {@code nobody}, as which jobs may run. */
    private static final long UNUSED_ID = 65_533;

    private static final String SOCKET = "socket";

    /** A start may take so long. One that has failed is repeated after the same time. */
    private static final long START_MILLIS = 60_000;

    private final Optional<Path> program;
    private final Path directory;
    private final boolean privileged;
    private final BootClock clock;
    private final Executor threads;
    private boolean running;
    private boolean hasListened = true;
    private long startedMillis;

    public CommandService(
            Optional<Path> installation, Path directory, boolean privileged, BootClock clock, Executor threads) {
        this.program = installation.map(home -> home.resolve("bin/surestate-commands"));
        this.directory = directory.toAbsolutePath();
        this.privileged = privileged;
        this.clock = clock;
        this.threads = threads;
    }

    /** Returns at once: the directory in which the service listens or soon will, or an empty string if it cannot run. */
    public synchronized String directory() {
        long now = clock.nowMillis();
        if (!running
                && (hasListened || now - startedMillis > START_MILLIS)
                && program.filter(Files::isExecutable).isPresent()) {
            running = true;
            hasListened = false;
            startedMillis = now;
            threads.execute(this::run);
        }
        return running && (hasListened || now - startedMillis <= START_MILLIS) ? directory.toString() : "";
    }

    private void run() {
        try {
            Process process = start();
            try (BufferedReader log = process.inputReader(StandardCharsets.UTF_8)) {
                log.lines().forEach(this::hear);
            } finally {
                process.destroy();
            }
        } catch (IOException | UncheckedIOException failed) {
            LOG.warn("No command service, so each job plans its steps in a JVM of its own: {}", failed.toString());
        } finally {
            synchronized (this) {
                running = false;
            }
        }
    }

    private synchronized void hear(String line) {
        LOG.info("Command service for steps: {}", line);
        hasListened |= line.endsWith("listening on " + SOCKET);
    }

    private Process start() throws IOException {
        Scripts.makeExecutable(Files.createDirectories(directory));
        // The agent is among the last processes that the kernel kills for memory, and the service must not be.
        List<String> command = new ArrayList<>(
                List.of("sh", "-c", "echo 0 >/proc/self/oom_score_adj; ulimit -c 0; exec \"$@\"", "sh"));
        if (privileged) {
            Account account = Account.find(ACCOUNT).orElse(new Account(ACCOUNT, UNUSED_ID, UNUSED_ID, List.of(), "/"));
            account.own(directory);
            command.addAll(List.of(
                    "setpriv",
                    "--reuid",
                    "+" + account.uid(),
                    "--regid",
                    "+" + account.gid(),
                    "--clear-groups",
                    "--no-new-privs"));
        } else if (Accounts.Numbers.of(directory).uid() == 0) {
            throw new IOException("setpriv is missing");
        }
        command.addAll(List.of(program.orElseThrow().toString(), "--socket", SOCKET, "--until-input-ends"));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(Map.of("PATH", Tools.PATH, "JAVA_HOME", System.getProperty("java.home")));
        return builder.start();
    }
}
