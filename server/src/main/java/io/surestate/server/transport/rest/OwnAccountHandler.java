package io.surestate.server.transport.rest;

import io.surestate.api.v1.ErrorCode;
import io.surestate.server.access.auth.OwnAccountOnly;
import io.surestate.server.transport.http.JsonReplies;
import java.util.Optional;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Refuses every request of other accounts and of foreign web pages, whatever its path, and leaves the rest to the next handler. */
public final class OwnAccountHandler extends Handler.Abstract {
    private final OwnAccountOnly accounts;

    public OwnAccountHandler(OwnAccountOnly accounts) {
        this.accounts = accounts;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        ConnectionMetaData connection = request.getConnectionMetaData();
        Optional<String> problem = accounts.problem(
                        connection.getLocalSocketAddress(), connection.getRemoteSocketAddress())
                .or(() -> AmbientAccess.problem(request, false));
        problem.ifPresent(message -> JsonReplies.send(
                JsonReplies.problem(HttpStatus.FORBIDDEN_403, ErrorCode.ERROR_CODE_PERMISSION_DENIED, message),
                response,
                callback));
        return problem.isPresent();
    }
}
