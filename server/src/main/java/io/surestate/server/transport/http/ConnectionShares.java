package io.surestate.server.transport.http;

import io.surestate.server.share.SharedCounter;
import io.surestate.server.share.SharedLimit;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;

/**
 * Divides the connections among client addresses, since a connection has no principal. Beyond the common limit, an address
 * that has many is refused: at first with a reason at its request, and then by closing at once. Thread-safe.
 */
final class ConnectionShares implements Connection.Listener {
    private final SharedLimit limit;
    private final int refusedMax;
    private final SharedCounter open;
    private final Map<Connection, String> addresses = new ConcurrentHashMap<>();

    /** @param refusedMax so many connections beyond the common limit may wait to be refused with a reason */
    ConnectionShares(SharedLimit limit, int refusedMax) {
        this.limit = limit;
        this.refusedMax = refusedMax;
        this.open = new SharedCounter(limit);
    }

    SharedLimit limit() {
        return limit;
    }

    long open() {
        return open.used();
    }

    /** Returns whether an open connection is served. */
    boolean serves(EndPoint connection) {
        return limit.admits(open.used() - 1, () -> open.of(address(connection)) - 1, 1);
    }

    @Override
    public void onOpened(Connection connection) {
        EndPoint socket = connection.getEndPoint();
        // TLS and the HTTP inside it are two connections on one socket.
        if (socket instanceof EndPoint.Wrapper) {
            return;
        }
        String address = address(socket);
        addresses.put(connection, address);
        open.acquire(address, 1);
        if (open.used() > limit.common() + refusedMax && !serves(socket)) {
            socket.close();
        }
        if (!socket.isOpen()) {
            onClosed(connection);
        }
    }

    @Override
    public void onClosed(Connection connection) {
        String address = addresses.remove(connection);
        if (address != null) {
            open.release(address, 1);
        }
    }

    private static String address(EndPoint connection) {
        return connection.getRemoteSocketAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "";
    }
}
