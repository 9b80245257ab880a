package io.surestate.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends readiness, status and watchdog notifications to systemd, if it started this process. Thread-safe and
 * non-blocking.
 *
 * <p>Follows sd_notify(3) and {@code WatchdogSec=} of systemd.service(5). A child process sends the
 * notifications ({@link NotifySocket}), so the unit needs {@code NotifyAccess=all}.
 *
 * <p>Kubernetes has no such socket. There, each ping touches the file that {@code SURESTATE_HEARTBEAT_FILE} names, for a
 * liveness probe to look at.
 */
public final class ServiceManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);
    private static final long NANOS_PER_MICRO = 1_000;
    /** Two pings per watchdog interval would do; three tolerate a late one. */
    private static final int BEATS_PER_PATIENCE = 3;

    private static final long LAST_WORD_MILLIS_MAX = 2_000;
    private static final Duration WORD_LIMIT = Duration.ofSeconds(10);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

    private final Sender sender;
    private final boolean listening;
    private final Optional<Path> heartbeatFile;
    private final long beatNanos;
    private final LongSupplier nanos;
    private final ExecutorService messenger;
    private String lastStatus = "";
    private long beatenNanos;

    /** Delivers notifications, each of which is a list of assignments such as {@code READY=1}. */
    interface Sender {
        void send(List<String> assignments) throws IOException;

        default void close() {}
    }

    /**
     * Creates a notifier.
     *
     * @param environment holds systemd's socket and watchdog interval
     * @param nanos monotonic clock
     */
    ServiceManager(Sender sender, Map<String, String> environment, LongSupplier nanos) {
        String socket = environment.getOrDefault("NOTIFY_SOCKET", "");
        this.sender = sender;
        this.nanos = nanos;
        listening = !socket.isEmpty();
        long patienceNanos = listening ? number(environment.getOrDefault("WATCHDOG_USEC", "")) * NANOS_PER_MICRO : 0;
        heartbeatFile = Optional.ofNullable(environment.get("SURESTATE_HEARTBEAT_FILE"))
                .filter(name -> !name.isEmpty())
                .map(Path::of);
        beatNanos = patienceNanos == 0 && heartbeatFile.isPresent()
                ? HEARTBEAT_INTERVAL.toNanos()
                : patienceNanos / BEATS_PER_PATIENCE;
        beatenNanos = nanos.getAsLong() - beatNanos;
        messenger = Executors.newSingleThreadExecutor(work -> {
            Thread thread = new Thread(work, "surestate-notify");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** The service manager of this process, if it has one. */
    public static ServiceManager ofThisProcess() {
        String socket = System.getenv().getOrDefault("NOTIFY_SOCKET", "");
        return new ServiceManager(
                new NotifySocket(socket, Program.Bounds.ofSystem(WORD_LIMIT)), System.getenv(), System::nanoTime);
    }

    /** Reports readiness. */
    public void ready(String status) {
        tell(List.of("READY=1", "STATUS=" + status));
        remember(status);
    }

    /** Reports a status line if it changed. */
    public void status(String status) {
        if (remember(status)) {
            tell(List.of("STATUS=" + status));
        }
    }

    private synchronized boolean remember(String status) {
        boolean another = !status.equals(lastStatus);
        lastStatus = status;
        return another;
    }

    /** Pings the watchdog from the main loop. systemd restarts the service when pings stop. */
    public void beat() {
        if (beatNanos > 0 && isTimeToBeat()) {
            tell(List.of("WATCHDOG=1"));
            heartbeatFile.ifPresent(file -> inBackground(() -> touch(file)));
        }
    }

    /** Truncation sets the time of a file, and needs no space on a full file system. */
    private static void touch(Path file) {
        try {
            Files.write(file, new byte[0]);
        } catch (IOException e) {
            LOG.warn("Heartbeat file not written: {}", e.toString());
        }
    }

    private synchronized boolean isTimeToBeat() {
        long now = nanos.getAsLong();
        if (now - beatenNanos < beatNanos) {
            return false;
        }
        beatenNanos = now;
        return true;
    }

    /** Reports an orderly shutdown. */
    public void stopping() {
        tell(List.of("STOPPING=1"));
    }

    private void tell(List<String> words) {
        if (listening) {
            inBackground(() -> send(words));
        }
    }

    private void inBackground(Runnable notification) {
        try {
            messenger.execute(notification);
        } catch (RejectedExecutionException closed) {
            LOG.debug("Notification dropped during shutdown");
        }
    }

    private void send(List<String> words) {
        try {
            sender.send(words);
        } catch (IOException e) {
            LOG.warn("Notification {} to systemd failed: {}", words, e.getMessage());
        }
    }

    /** Waits up to two seconds for pending notifications. */
    @Override
    public void close() {
        inBackground(sender::close);
        messenger.shutdown();
        try {
            if (!messenger.awaitTermination(LAST_WORD_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
                messenger.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static long number(String text) {
        try {
            return Math.max(0, Long.parseLong(text));
        } catch (NumberFormatException none) {
            return 0;
        }
    }
}
