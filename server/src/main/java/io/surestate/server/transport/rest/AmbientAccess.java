package io.surestate.server.transport.rest;

import io.surestate.api.Names;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/** Guards access that needs no token, which a web page could otherwise use through its visitor's browser. */
final class AmbientAccess {
    private static final Pattern LOCAL_HOST = Pattern.compile("localhost|\\[::1]|127(\\.[0-9]{1,3}){3}");

    private AmbientAccess() {}

    /** Why the request is refused. */
    static Optional<String> problem(Request request, boolean authenticated) {
        if (!authenticated && !isLocal(request)) {
            // Such a port was opened for metrics, and must not start to run commands after an upgrade.
            return Optional.of(
                    "HTTP API: authentication is off, so it answers only on localhost (expected: an auth section in the server configuration, or a call to 127.0.0.1 if http listens there)");
        }
        String origin = request.getHeaders().get(HttpHeader.ORIGIN);
        boolean foreign =
                origin != null && !origin.endsWith("://" + request.getHeaders().get(HttpHeader.HOST));
        return foreign && !request.getHeaders().contains(HttpHeader.AUTHORIZATION)
                ? Optional.of(Names.message("Origin", origin, "this server, or a bearer token"))
                : Optional.empty();
    }

    /** The host name counts too, against DNS rebinding, and a local proxy is not a local caller. */
    private static boolean isLocal(Request request) {
        return request.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress remote
                && remote.getAddress().isLoopbackAddress()
                && LOCAL_HOST.matcher(Request.getServerName(request)).matches()
                && !request.getHeaders().contains(HttpHeader.X_FORWARDED_FOR)
                && !request.getHeaders().contains(HttpHeader.FORWARDED);
    }
}
