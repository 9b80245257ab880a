package io.surestate.server.transport.grpc;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Bounds log lines that strangers can cause: each once a minute, and only so many different ones. Thread-safe. */
public final class ThrottledLog implements Consumer<String> {
    static final int LINES_PER_MINUTE_MAX = 60;

    private final Consumer<String> log;
    private final LongSupplier nanos;
    private final Set<String> logged = new HashSet<>();
    private long windowStart;

    public ThrottledLog(Consumer<String> log, LongSupplier nanos) {
        this.log = log;
        this.nanos = nanos;
        windowStart = nanos.getAsLong();
    }

    @Override
    public synchronized void accept(String line) {
        long now = nanos.getAsLong();
        if (now - windowStart >= TimeUnit.MINUTES.toNanos(1)) {
            windowStart = now;
            logged.clear();
        }
        if (logged.size() < LINES_PER_MINUTE_MAX && logged.add(line)) {
            log.accept(line);
        }
    }
}
