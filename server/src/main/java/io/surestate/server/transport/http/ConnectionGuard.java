package io.surestate.server.transport.http;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ProblemDetails;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Refuses plain text on a TLS port and connections beyond the limit, and closes those that never finish their headers. */
final class ConnectionGuard extends Handler.Wrapper {

    private static final long SWEEP_SECONDS = 5;
    private static final int SWEEPS_WITHOUT_REQUEST_MAX = 6;
    private static final int BUSY = Integer.MIN_VALUE;

    private final Connector connector;
    private final ConnectionShares shares;
    private final boolean tlsRequired;

    /** Sweeps since each connection's last request. Jetty's idle timeout starts anew with every byte. */
    private final Map<EndPoint, Integer> waiting = new ConcurrentHashMap<>();

    ConnectionGuard(Connector connector, ConnectionShares shares, boolean tlsRequired, Handler next) {
        super(next);
        this.connector = connector;
        this.shares = shares;
        this.tlsRequired = tlsRequired;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        Optional<ProblemDetails> refusal = refusal(connection);
        if (refusal.isPresent()) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
            JsonReplies.send(refusal.get(), response, callback);
            return true;
        }
        EndPoint socket = connection instanceof EndPoint.Wrapper tls ? tls.unwrap() : connection;
        waiting.put(socket, BUSY);
        Request.addCompletionListener(request, failure -> waiting.remove(socket));
        return super.handle(request, response, callback);
    }

    private Optional<ProblemDetails> refusal(EndPoint connection) {
        if (tlsRequired && connection.getSslSessionData() == null) {
            return Optional.of(JsonReplies.problem(
                    HttpStatus.BAD_REQUEST_400,
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "this port requires TLS (expected: https://)"));
        }
        return shares.serves(connection)
                ? Optional.empty()
                : Optional.of(JsonReplies.problem(
                        HttpStatus.SERVICE_UNAVAILABLE_503,
                        ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED,
                        "connections: " + shares.open() + " (expected: at most "
                                + shares.limit().common() + "; try another server)"));
    }

    /** Repeats until the server stops. */
    void sweep() {
        waiting.keySet().removeIf(socket -> !socket.isOpen());
        for (EndPoint socket : connector.getConnectedEndPoints()) {
            if (waiting.merge(socket, 1, Integer::sum) > SWEEPS_WITHOUT_REQUEST_MAX) {
                socket.close();
            }
        }
        connector.getScheduler().schedule(this::sweep, SWEEP_SECONDS, TimeUnit.SECONDS);
    }
}
