package io.surestate.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Connections to a cluster that several clients use at the same time, each with its own token. A program that acts for
 * many short-lived callers saves their TLS handshakes. Thread-safe.
 */
public final class SharedConnections implements AutoCloseable {
    private final List<Endpoint> servers;
    private final Channels channels;

    /** Watches one client. */
    public interface Observer {
        /** Called before a response is parsed. If it throws, the attempt fails. */
        void onResponse(String method, int bytes);

        /** Called once. */
        void onClose();
    }

    /** Ignores the token of the credentials. */
    public SharedConnections(List<Endpoint> servers, Credentials credentials) {
        this.servers = List.copyOf(servers);
        this.channels = new Channels(1, credentials.forSharing(), ClientClock.system());
    }

    /**
     * A client that shares nothing with the others but the connections. Closing it cancels only its own calls.
     *
     * @param credentials have the same {@link Credentials#connectionKey} as those of the connections
     */
    public ClusterClient client(RandomGenerator random, Credentials credentials, Observer observer) {
        List<Endpoint> connectedFirst = new ArrayList<>(servers);
        servers.stream()
                .filter(channels::isConnected)
                .findFirst()
                .ifPresent(server -> Collections.rotate(connectedFirst, -servers.indexOf(server)));
        return new ClusterClient(connectedFirst, random, channels, new SharedCalls(credentials, observer));
    }

    public boolean isConnected() {
        return servers.stream().anyMatch(channels::isConnected);
    }

    @Override
    public void close() {
        channels.close();
    }
}
