package io.surestate.agent.traffic;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Measures links whose reads may hang together, such as the ports of one card. At most one read is in flight, so a hung one costs one
 * thread, and its last result expires. Thread-safe.
 */
final class LinkGroup {
    private static final long VALID_NANOS = Duration.ofSeconds(20).toNanos();

    /** Telling links from representors takes a read of each, so it is repeated only this often, or when the candidates change. */
    private static final long SELECTED_NANOS = Duration.ofMinutes(5).toNanos();

    private final LongSupplier nanos;
    private final Function<List<Path>, List<Supplier<List<Flow>>>> selection;
    private final AtomicBoolean reading = new AtomicBoolean();
    private volatile Use newest = new Use(0, 0);

    /** Only the read in flight uses these four. */
    private final FlowMeter meter = new FlowMeter();

    private List<Path> candidates = List.of();
    private List<Supplier<List<Flow>>> links = List.of();
    private long selectedNanos;

    private record Use(int milli, long nanos) {}

    /** @param selection returns a reader for each of the candidates that is a link */
    LinkGroup(LongSupplier nanos, Function<List<Path>, List<Supplier<List<Flow>>>> selection) {
        this.nanos = nanos;
        this.selection = selection;
    }

    /** Starts a read of these directories, unless the last one has not returned. */
    void poll(List<Path> present, Executor threads) {
        if (reading.compareAndSet(false, true)) {
            threads.execute(() -> {
                try {
                    read(present);
                } finally {
                    reading.set(false);
                }
            });
        }
    }

    private void read(List<Path> present) {
        if (!present.equals(candidates) || nanos.getAsLong() - selectedNanos >= SELECTED_NANOS) {
            links = selection.apply(present);
            candidates = present;
            selectedNanos = nanos.getAsLong();
        }
        List<Flow> flows = links.stream().flatMap(link -> link.get().stream()).toList();
        long now = nanos.getAsLong();
        newest = new Use(meter.useMilli(flows, now), now);
    }

    boolean isReading() {
        return reading.get();
    }

    int useMilli() {
        Use use = newest;
        return nanos.getAsLong() - use.nanos() <= VALID_NANOS ? use.milli() : 0;
    }
}
