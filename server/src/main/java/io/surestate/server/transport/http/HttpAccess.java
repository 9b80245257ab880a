package io.surestate.server.transport.http;

import io.surestate.api.Headers;
import io.surestate.server.access.auth.AccessControl;
import io.surestate.server.access.auth.Credentials;
import io.surestate.server.error.Refused;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/** Decides whether an HTTP request is served. Asked for every request, whatever its path. */
public interface HttpAccess {
    /** Allows everything. */
    HttpAccess OPEN = attempt -> CompletableFuture.completedFuture(Optional.empty());

    /** Applies the identities and roles of the gRPC port. */
    static HttpAccess by(AccessControl control) {
        return attempt -> control.checkRoute(attempt.path(), attempt.credentials())
                .thenApply(refusal -> refusal.map(Refused::detail)
                        .map(error -> new Denial(HttpStatuses.of(error.getCode()), error.getMessage())));
    }

    /** Completes with nothing to allow the request. Must not block; a failure is answered with 503. */
    CompletableFuture<Optional<Denial>> check(Attempt attempt);

    /**
     * Who asks for what.
     *
     * @param path decoded and normalized, exactly as it is routed
     * @param chain is the client certificate and its intermediates, verified by the handshake
     */
    record Attempt(
            String path,
            Optional<String> authorization,
            List<X509Certificate> chain,
            Optional<String> person,
            SocketAddress remote) {
        public static Attempt of(Request request) {
            EndPoint connection =
                    request.getConnectionMetaData().getConnection().getEndPoint();
            return new Attempt(
                    Request.getPathInContext(request),
                    Optional.ofNullable(request.getHeaders().get(HttpHeader.AUTHORIZATION)),
                    Optional.ofNullable(connection.getSslSessionData())
                            .map(EndPoint.SslSessionData::peerCertificates)
                            .map(Arrays::asList)
                            .orElse(List.of()),
                    Credentials.person(request.getHeaders().getFields(Headers.ON_BEHALF_OF.name()).stream()
                            .map(HttpField::getValue)
                            .toList()),
                    connection.getRemoteSocketAddress());
        }

        public Credentials credentials() {
            return new Credentials(authorization, chain, Optional.empty(), person, Credentials.source(remote));
        }

        /** Leaves out the token. */
        @Override
        public String toString() {
            return path + " from " + remote;
        }
    }

    /** An HTTP status, such as 401 or 403, and the reason. */
    record Denial(int status, String message) {}
}
