package io.surestate.server.transport.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.manifest.oidc.OidcProvider;
import io.surestate.server.access.oidc.OidcIssuer;
import io.surestate.server.error.Refused;
import io.surestate.server.transport.http.JsonReplies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.FormFields;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.thread.Invocable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the console's requests to the configured OIDC providers, so that the page connects to no other host and
 * providers need no CORS setup. Callers are anonymous; the relay holds no secret and no session.
 */
final class OidcRelay {
    private static final Logger LOG = LoggerFactory.getLogger(OidcRelay.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int FIELDS_MAX = 8;
    private static final int FORM_BYTES_MAX = 16 << 10;
    /** Each blocks a thread of the HTTP server. */
    private static final int CALLS_MAX = 2;

    private final List<OidcIssuer> issuers;
    private final HttpsProxy proxy;
    private final Semaphore calls = new Semaphore(CALLS_MAX);
    private final AtomicBoolean failing = new AtomicBoolean();

    @FunctionalInterface
    private interface ProviderCall {
        Map<String, String> run(OidcProvider provider, String clientId, Fields form) throws IOException;
    }

    OidcRelay(List<OidcIssuer> issuers, HttpsProxy proxy) {
        this.proxy = proxy;
        this.issuers = List.copyOf(issuers);
    }

    /** Returns whether the request is one of the relay's. */
    boolean handle(String name, Request request, Response response, Callback callback) {
        switch (request.getMethod() + " " + name) {
            case "GET oidc/issuers" ->
                send(issuers.stream().map(OidcIssuer::issuer).toList(), response, callback);
            case "POST oidc/authorization" ->
                relay((provider, clientId, form) -> authorization(provider, clientId), request, response, callback);
            case "POST oidc/token" -> relay(OidcRelay::token, request, response, callback);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void relay(ProviderCall call, Request request, Response response, Callback callback) {
        readForm(request)
                .thenApplyAsync(form -> run(call, form), request.getComponents().getExecutor())
                .thenAccept(reply -> send(reply, response, callback))
                .exceptionally(failure -> {
                    Refused refused = failure.getCause() instanceof Refused known
                            ? known
                            : invalid("body: unreadable (expected: a form of at most 16Ki, sent within 10 s)");
                    JsonReplies.send(JsonReplies.problem(refused.detail()), response, callback);
                    return null;
                });
    }

    private static CompletableFuture<Fields> readForm(Request request) {
        CompletableFuture<Fields> form = new CompletableFuture<>();
        try {
            FormFields.onFields(
                    request,
                    StandardCharsets.UTF_8,
                    FIELDS_MAX,
                    FORM_BYTES_MAX,
                    Promise.Invocable.from(
                            Invocable.InvocationType.NON_BLOCKING, form::complete, form::completeExceptionally));
        } catch (IllegalStateException tooLarge) {
            form.completeExceptionally(tooLarge);
        }
        return form.orTimeout(10, TimeUnit.SECONDS);
    }

    private Map<String, String> run(ProviderCall call, Fields form) {
        String url = required(form, "issuer");
        OidcIssuer issuer = issuers.stream()
                .filter(each -> each.issuer().equals(url))
                .findFirst()
                .orElseThrow(() -> invalid(Names.message("issuer", url, "one of auth.oidc")));
        if (!calls.tryAcquire()) {
            throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "sign-in: too many at once (expected: try again)");
        }
        try {
            Map<String, String> reply =
                    call.run(new OidcProvider(issuer.issuer(), issuer.ca(), proxy), issuer.audience(), form);
            failing.set(false);
            return reply;
        } catch (IOException e) {
            if (!failing.getAndSet(true)) {
                LOG.warn("Console sign-in with {} failed: {}", url, e.toString());
            }
            throw Refused.of(
                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                    Names.message("issuer", url, "a working provider; see the server's log"));
        } finally {
            calls.release();
        }
    }

    private static Map<String, String> authorization(OidcProvider provider, String clientId) throws IOException {
        // Some providers need this scope for the groups claim, and others refuse scopes that they do not know.
        String scope = "openid profile email" + (provider.supportsScope("groups") ? " groups" : "");
        return Map.of(
                "endpoint",
                provider.endpoint("authorization_endpoint").toString(),
                "clientId",
                clientId,
                "scope",
                scope);
    }

    private static Map<String, String> token(OidcProvider provider, String clientId, Fields form) throws IOException {
        boolean refresh = form.get("refresh_token") != null;
        Map<String, String> grant = new HashMap<>();
        grant.put("client_id", clientId);
        grant.put("grant_type", refresh ? "refresh_token" : "authorization_code");
        for (String field : refresh ? List.of("refresh_token") : List.of("code", "code_verifier", "redirect_uri")) {
            grant.put(field, required(form, field));
        }
        JsonNode reply = provider.post(provider.endpoint("token_endpoint"), grant);
        if (!reply.path("id_token").isTextual()) {
            throw invalid(Names.message("provider's answer", reply.path("error").asText(), "an ID token"));
        }
        return Map.of(
                "idToken",
                reply.path("id_token").asText(),
                "refreshToken",
                reply.path("refresh_token").asText(""));
    }

    private static String required(Fields form, String name) {
        return Optional.ofNullable(form.getValue(name))
                .orElseThrow(() -> invalid(name + ": missing (expected: a form field)"));
    }

    private static Refused invalid(String problem) {
        return Refused.of(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, problem);
    }

    private static void send(Object reply, Response response, Callback callback) {
        JsonReplies.head(response, HttpStatus.OK_200, JsonReplies.JSON);
        Content.Sink.write(response, true, JSON.valueToTree(reply).toString(), callback);
    }
}
