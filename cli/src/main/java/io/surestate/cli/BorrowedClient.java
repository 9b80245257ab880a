package io.surestate.cli;

import io.surestate.client.ClusterClient;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client for the length of one session. It is given back only if nothing can be in progress on it. Otherwise it is
 * closed, which cancels its calls. Thread-safe.
 */
public final class BorrowedClient implements AutoCloseable {
    private final ClusterClient client;
    private final Consumer<ClusterClient> giveBack;
    /** The uses that have not returned an answer. */
    private long unfinished;

    private boolean closed;

    public BorrowedClient(ClusterClient client, Consumer<ClusterClient> giveBack) {
        this.client = client;
        this.giveBack = giveBack;
    }

    /** A client that no other session gets. */
    public static BorrowedClient once(ClusterClient client) {
        return new BorrowedClient(client, ClusterClient::close);
    }

    /** Makes a call that is over when it returns. */
    public <R> R call(Function<ClusterClient, R> call) {
        R answer = call.apply(keep());
        synchronized (this) {
            unfinished--;
        }
        return answer;
    }

    /** The client for a use that may last until the session ends, such as a stream. */
    public synchronized ClusterClient keep() {
        if (closed) {
            throw new IllegalStateException("client: closed (expected: open)");
        }
        unfinished++;
        return client;
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (unfinished == 0) {
            giveBack.accept(client);
        } else {
            client.close();
        }
    }
}
