package io.surestate.command;

import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Represents the process that the user started. A command runs in that process, which the defaults describe, or on its behalf in the
 * command service or a resident process. There, each method may abandon the command until it has changed something; the caller then
 * runs it itself.
 */
public interface Caller {
    Caller SELF = new Caller() {};

    /** Returns the absolute working directory. */
    default Path directory() {
        return ThisProcess.directory();
    }

    default Account account() {
        return ThisProcess.account();
    }

    /** Returns the time zone in which local times are read and shown. */
    default ZoneId zone() {
        return ThisProcess.zone();
    }

    default StandardInput input() {
        return ThisProcess.input();
    }

    /** Returns a file's status, following links, or empty if the caller sees no such file. */
    default Optional<FileStatus> status(Path file) {
        return ThisProcess.status(file);
    }

    /** Returns the real path of a symbolic link's target, or else the path itself. */
    default Path followLink(Path file) {
        requireLocal(file);
        return ThisProcess.followLink(file);
    }

    /** Returns the first bytes of a file. {@code /proc/self} is the caller. */
    default byte[] read(Path file, int bytesMax) throws IOException {
        return ThisProcess.read(file, bytesMax);
    }

    /** Has the caller's process connect to a Unix socket, and returns the first bytes that it gets. */
    default byte[] readSocket(Path socket, int bytesMax, Duration silenceMax) throws IOException {
        return ThisProcess.readSocket(socket, bytesMax, silenceMax);
    }

    /** Returns the caller as the thin srun of a batch job, if it is one. */
    default Optional<SrunProcess.ThinClient> thinSrun() {
        return Optional.empty();
    }

    /** Returns whether this process may open the file itself, and then finds what the caller would. */
    default boolean isLocal(Path file) {
        return true;
    }

    /** A command calls this before a file is opened without {@link #read}. */
    default void requireLocal(Path file) {}

    /** This is called before a command runs, with a name such as {@code ssctl job list}. */
    default void begin(String command) {}

    /** A command calls this before it uses what only the caller has, such as its signals or descriptors. */
    default void requireOwnProcess() {}

    /** A command that will wait for a job or follow a stream calls this before it changes anything. */
    default void attach() {}

    /** This is called before each request to a server. After the first one that changes something, the command cannot start over. */
    default void beforeCall(boolean changes) {}

    /** A command that lists calls this at its start, and before each further page. It may have to wait for those of other accounts. */
    default void awaitTurn() {}

    /** A command calls this when it no longer holds the replies that it has got, so that they do not count against its memory. */
    default void forgetReplies() {}

    /** Returns the client for a session. Its connections may be those of other commands. */
    default ClusterClient client(List<Endpoint> servers, RandomGenerator random, Credentials credentials) {
        return new ClusterClient(servers, random, credentials);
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

    /**
     * From now on, these signals call the handler on a thread of its own instead of ending the process.
     *
     * @param names are names such as {@code USR1}
     */
    default void trapSignals(List<String> names, Consumer<String> handler) {
        names.forEach(name -> ThisProcess.trap(name, () -> handler.accept(name)));
    }

    /** Returns a thread that ends with the command at the latest. */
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
