package io.surestate.server.transport.http;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ProblemDetails;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;

/** Answers the requests that Jetty itself refuses with a problem document. */
final class ProtocolErrors implements Request.Handler {
    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        int status = response.getStatus();
        ProblemDetails problem = switch (status) {
            case HttpStatus.URI_TOO_LONG_414, HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431 ->
                JsonReplies.problem(
                        status,
                        ErrorCode.ERROR_CODE_TOO_LARGE,
                        "request line and headers: too large (expected: at most " + HttpListener.HEADER_BYTES_MAX
                                + " bytes)");
            case HttpStatus.INTERNAL_SERVER_ERROR_500 ->
                JsonReplies.problem(status, ErrorCode.ERROR_CODE_INTERNAL, "internal error; see the server's log");
            default ->
                JsonReplies.problem(
                        status,
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        "request: " + request.getAttribute(ErrorHandler.ERROR_MESSAGE)
                                + " (expected: valid HTTP/1.1 with a plain path, and no line break inside a header such as the token)");
        };
        JsonReplies.send(problem, response, callback);
        return true;
    }
}
