package io.surestate.cli;

import io.surestate.client.ClusterClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The process that the user started. A command runs in that process, which the defaults describe, or on its behalf in the
 * resident process. There, each method may abandon the command until {@link #commit}; the caller then runs it itself.
 */
public interface Caller {
    Caller SELF = new Caller() {};

    /** The absolute working directory. */
    default Path directory() {
        return Path.of("").toAbsolutePath();
    }

    /** The process's directory in {@code /proc}. */
    default Path proc() {
        return Path.of("/proc/self");
    }

    /** Called before a command runs, with a name such as {@code ssctl job list}. */
    default void begin(String command) {}

    /** Call before a command uses what only the caller has, such as its signals or descriptors. */
    default void requireOwnProcess() {}

    /** The path at which to read a file that the user named. */
    default Path file(String name) {
        return Path.of(name);
    }

    /** Call before the first request to a server. */
    default void commit() {}

    /** The client for a session, which an earlier command may have opened with equal settings. */
    default BorrowedClient client(Object settings, Supplier<ClusterClient> open) {
        return BorrowedClient.once(open.get());
    }

    /** Starts this thread when a signal ends the process, which waits for it. */
    default void addShutdownHook(Thread hook) {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    default void removeShutdownHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook is running.
        }
    }

    /** A thread that ends with the command at the latest. */
    default Thread newThread(Runnable work) {
        Thread thread = new Thread(work, "ssctl-worker");
        thread.setDaemon(true);
        return thread;
    }

    /** Returns at once if the thread is interrupted, which stays marked. */
    default void sleep(Duration length) {
        try {
            Thread.sleep(length.toMillis());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
