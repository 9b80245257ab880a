package io.surestate.agent.proc;

import java.util.Optional;
import java.util.function.LongSupplier;

/** Shares scans of the process table between callers, rate-limited to a tenth of one core. Thread-safe. */
public final class ProcessScans {
    private static final int SHARE = 10;

    /** A scan that has waited for a hung process took time, but no CPU. */
    private static final long PAUSE_NANOS_MAX = 1_000_000_000;

    private final ProcessTable table;
    private final LongSupplier nanos;
    private Optional<Scan> newest = Optional.empty();
    private long nextNanos;

    /** @param nanos monotonic */
    public ProcessScans(ProcessTable table, LongSupplier nanos) {
        this.table = table;
        this.nanos = nanos;
    }

    /**
     * One scan.
     *
     * @param beganNanos when it began; no two are equal
     */
    public record Scan(long beganNanos, ProcessSnapshot processes) {}

    public ProcessTable table() {
        return table;
    }

    /** The present moment, to be compared with the beginning of a scan. */
    public long nowNanos() {
        return nanos.getAsLong();
    }

    /** The newest scan if it began after {@code nanos}; if it did not, a fresh one once it is time for that. */
    public synchronized Optional<Scan> after(long moment) {
        Optional<Scan> fresh = newest.filter(scan -> scan.beganNanos() - moment > 0);
        if (fresh.isPresent()) {
            return fresh;
        }
        long began = nanos.getAsLong();
        boolean tooSoon = newest.isPresent() && began - nextNanos < 0;
        if (tooSoon || began - moment <= 0) {
            return Optional.empty();
        }
        newest = Optional.of(new Scan(began, table.scan()));
        nextNanos = nanos.getAsLong() + Math.min(PAUSE_NANOS_MAX, SHARE * (nanos.getAsLong() - began));
        return newest;
    }
}
