package io.surestate.cli.resident;

import io.surestate.cli.BorrowedClient;
import io.surestate.client.ClusterClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Keeps the connections of finished commands for the next ones, since a TLS handshake takes longer than a command. Thread-safe. */
final class ClientPool {
    /** Certificates and host names are checked only when a connection is opened. */
    static final Duration AGE_MAX = Duration.ofSeconds(30);

    static final int IDLE_MAX = 4;

    private record Entry(Object settings, ClusterClient client, long openedNanos) {}

    private final LongSupplier nanos;
    private final List<Entry> idle = new ArrayList<>();

    ClientPool(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Lends an idle client that was opened with equal settings, or else a new one. */
    BorrowedClient borrow(Object settings, Supplier<ClusterClient> open) {
        closeStale();
        Entry entry = remove(candidate -> candidate.settings.equals(settings))
                .orElseGet(() -> new Entry(settings, open.get(), nanos.getAsLong()));
        return new BorrowedClient(entry.client, client -> {
            if (!offer(entry)) {
                client.close();
            }
        });
    }

    /** A client that has lost its server is not used again, because it would remember the history of a replaced cluster. */
    void closeStale() {
        Predicate<Entry> stale =
                entry -> nanos.getAsLong() - entry.openedNanos >= AGE_MAX.toNanos() || !entry.client.isConnected();
        for (Optional<Entry> entry = remove(stale); entry.isPresent(); entry = remove(stale)) {
            entry.get().client.close();
        }
    }

    private synchronized Optional<Entry> remove(Predicate<Entry> wanted) {
        Optional<Entry> found = idle.stream().filter(wanted).findFirst();
        found.ifPresent(idle::remove);
        return found;
    }

    private synchronized boolean offer(Entry entry) {
        return idle.size() < IDLE_MAX && idle.add(entry);
    }
}
