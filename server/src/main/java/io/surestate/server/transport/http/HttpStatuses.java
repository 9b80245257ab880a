package io.surestate.server.transport.http;

import io.surestate.api.ErrorCodes;
import io.surestate.api.v1.ErrorCode;

/** Maps error codes to HTTP. */
public final class HttpStatuses {
    private HttpStatuses() {}

    public static int of(ErrorCode code) {
        return switch (code) {
            case ERROR_CODE_UNAUTHENTICATED -> 401;
            case ERROR_CODE_PERMISSION_DENIED -> 403;
            case ERROR_CODE_NOT_FOUND -> 404;
            case ERROR_CODE_COMPACTED, ERROR_CODE_HISTORY_CHANGED, ERROR_CODE_PAGE_TOKEN_EXPIRED -> 410;
            case ERROR_CODE_TOO_LARGE -> 413;
            case ERROR_CODE_UNSATISFIABLE, ERROR_CODE_UNSUPPORTED -> 422;
            default ->
                switch (ErrorCodes.category(code)) {
                    case ERROR_CATEGORY_USER -> 400;
                    case ERROR_CATEGORY_CONFLICT -> 409;
                    case ERROR_CATEGORY_EXHAUSTED -> 429;
                    case ERROR_CATEGORY_UNAVAILABLE -> 503;
                    default -> 500;
                };
        };
    }
}
