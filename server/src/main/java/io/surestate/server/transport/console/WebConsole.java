package io.surestate.server.transport.console;

import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.server.access.oidc.OidcIssuer;
import io.surestate.server.transport.http.JsonReplies;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Serves the console under {@code /ui/}. Its files are public; it does everything through the HTTP API. */
public final class WebConsole extends Handler.Abstract {
    private static final String ROOT = "/ui/";
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
            + "require-trusted-types-for 'script'; trusted-types 'none'";

    private final Assets assets = new Assets();
    private final OidcRelay oidc;

    public WebConsole(List<OidcIssuer> issuers, HttpsProxy proxy) {
        oidc = new OidcRelay(issuers, proxy);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        String path = request.getHttpURI().getPath();
        if (path.equals("/ui")) {
            response.setStatus(HttpStatus.FOUND_302);
            response.getHeaders().put(HttpHeader.LOCATION, "ui/");
            callback.succeeded();
            return true;
        }
        if (!path.startsWith(ROOT)) {
            return false;
        }
        response.getHeaders().put("Content-Security-Policy", POLICY).put("Referrer-Policy", "no-referrer");
        String name = path.equals(ROOT) ? "index.html" : path.substring(ROOT.length());
        if (!oidc.handle(name, request, response, callback)) {
            serve(name, request.getMethod(), response, callback);
        }
        return true;
    }

    private void serve(String name, String method, Response response, Callback callback) {
        Optional<Assets.Asset> asset = assets.find(name);
        if (asset.isEmpty()) {
            String problem = Names.message("path", ROOT + name, ROOT);
            JsonReplies.send(
                    JsonReplies.problem(HttpStatus.NOT_FOUND_404, ErrorCode.ERROR_CODE_NOT_FOUND, problem),
                    response,
                    callback);
        } else if (method.equals("GET") || method.equals("HEAD")) {
            JsonReplies.head(response, HttpStatus.OK_200, asset.get().contentType());
            response.write(true, asset.get().content().asReadOnlyBuffer(), callback);
        } else {
            response.getHeaders().put(HttpHeader.ALLOW, "GET, HEAD");
            String problem = Names.message("method", method, "GET or HEAD");
            JsonReplies.send(
                    JsonReplies.problem(
                            HttpStatus.METHOD_NOT_ALLOWED_405, ErrorCode.ERROR_CODE_INVALID_ARGUMENT, problem),
                    response,
                    callback);
        }
    }
}
