package io.surestate.cli.resident;

import io.surestate.client.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The servers to which the command service connects. They come from the host, and never from a caller. Thread-safe. */
final class SiteServers {
    /** A server that has left the cluster counts for at most this long. */
    static final Duration AGE_MAX = Duration.ofMinutes(1);

    private final Supplier<List<Endpoint>> source;
    private final LongSupplier nanos;
    private volatile Known known = new Known(List.of(), 0);

    private record Known(List<Endpoint> servers, long askedNanos) {}

    /** @param source may block */
    SiteServers(Supplier<List<Endpoint>> source, LongSupplier nanos) {
        this.source = source;
        this.nanos = nanos;
    }

    boolean containsAll(List<Endpoint> servers) {
        Known last = known;
        long now = nanos.getAsLong();
        if (now - last.askedNanos() >= AGE_MAX.toNanos() || !last.servers().containsAll(servers)) {
            last = new Known(source.get(), now);
            known = last;
        }
        return last.servers().containsAll(servers);
    }
}
