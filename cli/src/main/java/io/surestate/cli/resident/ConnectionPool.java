package io.surestate.cli.resident;

import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.client.SharedConnections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.random.RandomGenerator;

/**
 * Keeps connections open between commands, since a TLS handshake takes longer than a command. Commands share them if they
 * have the same servers and certificates; each call has its own token. Thread-safe.
 */
final class ConnectionPool {
    /** Certificates and host names are checked only when a connection is opened. */
    static final Duration AGE_MAX = Duration.ofMinutes(20);
    /** Further connections that an account opens end with their command. */
    static final int KEPT_PER_ACCOUNT_MAX = 4;

    private final LongSupplier nanos;
    private final List<Entry> entries = new ArrayList<>();

    private static final class Entry {
        private final Object key;
        private final Object opener;
        private final SharedConnections connections;
        private final long openedNanos;
        private int clients;

        Entry(Object key, Object opener, SharedConnections connections, long openedNanos) {
            this.key = key;
            this.opener = opener;
            this.connections = connections;
            this.openedNanos = openedNanos;
        }
    }

    ConnectionPool(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** @param onResponse gets the method and the size of each response before it is parsed */
    ClusterClient client(
            Object account,
            List<Endpoint> servers,
            RandomGenerator random,
            Credentials credentials,
            ObjIntConsumer<String> onResponse) {
        Entry entry = acquire(account, servers, credentials);
        return entry.connections.client(random, credentials, new SharedConnections.Observer() {
            @Override
            public void onResponse(String method, int bytes) {
                onResponse.accept(method, bytes);
            }

            @Override
            public void onClose() {
                if (release(entry)) {
                    entry.connections.close();
                }
            }
        });
    }

    private synchronized Entry acquire(Object account, List<Endpoint> servers, Credentials credentials) {
        Object key = List.of(servers, credentials.connectionKey());
        Entry entry = entries.stream()
                .filter(kept -> kept.key.equals(key) && !isOld(kept))
                .findFirst()
                .orElseGet(() -> {
                    Entry fresh =
                            new Entry(key, account, new SharedConnections(servers, credentials), nanos.getAsLong());
                    if (entries.stream()
                                    .filter(kept -> kept.opener.equals(account))
                                    .count()
                            < KEPT_PER_ACCOUNT_MAX) {
                        entries.add(fresh);
                    }
                    return fresh;
                });
        entry.clients++;
        return entry;
    }

    /** True if the connections are not kept. */
    private synchronized boolean release(Entry entry) {
        return --entry.clients == 0 && !entries.contains(entry);
    }

    private boolean isOld(Entry entry) {
        return nanos.getAsLong() - entry.openedNanos >= AGE_MAX.toNanos();
    }

    /** Closes the connections without a command that are old or have lost their servers. */
    void closeStale() {
        removeStale().forEach(entry -> entry.connections.close());
    }

    private synchronized List<Entry> removeStale() {
        List<Entry> stale = entries.stream()
                .filter(entry -> entry.clients == 0 && (isOld(entry) || !entry.connections.isConnected()))
                .toList();
        entries.removeAll(stale);
        return stale;
    }
}
