package io.surestate.command.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.Checksums;
import io.surestate.api.Tokens;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.manifest.oidc.OidcProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;

/** Acts as a public OAuth client for the device authorization grant, token refresh and revocation. Its methods block. */
public record OidcClient(OidcProvider provider, String clientId) {
    private static final String DEVICE_GRANT = "urn:ietf:params:oauth:grant-type:device_code";
    private static final long INTERVAL_SECONDS = 5;
    private static final long WAIT_SECONDS_MAX = 1_800;
    private static final int FAILED_POLLS_MAX = 3;

    public OidcClient {
        Objects.requireNonNull(provider);
        Objects.requireNonNull(clientId);
    }

    /** Returns the same client, reaching its provider through this proxy. */
    OidcClient through(HttpsProxy proxy) {
        return new OidcClient(new OidcProvider(provider.issuer(), provider.ca(), proxy), clientId);
    }

    /** Asks the user to confirm a code in a browser, and waits for that. */
    public OidcTokens authorize(String scope, CliContext context) throws IOException {
        URI tokenEndpoint = provider.endpoint("token_endpoint");
        // Keycloak demands PKCE here too if the client has it on; providers that do not know it ignore it.
        String verifier = Tokens.sha256Hex(Tokens.generate());
        String challenge = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Checksums.sha256().digest(verifier.getBytes(StandardCharsets.US_ASCII)));
        JsonNode device = granted(provider.post(
                provider.endpoint("device_authorization_endpoint"),
                Map.of(
                        "client_id",
                        clientId,
                        "scope",
                        scope,
                        "code_challenge",
                        challenge,
                        "code_challenge_method",
                        "S256")));
        String page = device.path("verification_uri_complete")
                .asText(device.path("verification_uri").asText());
        if (page.isEmpty() || !device.hasNonNull("device_code")) {
            throw new IOException(
                    "device authorization: incomplete response (expected: verification_uri and device_code)");
        }
        context.err()
                .println(printable("Open " + page + " and confirm the code "
                        + device.path("user_code").asText()));
        return OidcTokens.of(
                poll(tokenEndpoint, device, verifier, context),
                "",
                context.time().millis());
    }

    private JsonNode poll(URI endpoint, JsonNode device, String verifier, CliContext context) throws IOException {
        Map<String, String> form = Map.of(
                "client_id",
                clientId,
                "grant_type",
                DEVICE_GRANT,
                "device_code",
                device.path("device_code").asText(),
                "code_verifier",
                verifier);
        long interval = Math.max(1, device.path("interval").asLong(INTERVAL_SECONDS));
        long left = Math.min(WAIT_SECONDS_MAX, device.path("expires_in").asLong(WAIT_SECONDS_MAX));
        int failures = 0;
        while (left >= interval && !Thread.currentThread().isInterrupted()) {
            context.pause().sleep(Duration.ofSeconds(interval));
            left -= interval;
            try {
                JsonNode response = provider.post(endpoint, form);
                failures = 0;
                String error = response.path("error").asText();
                if (error.equals("slow_down")) {
                    interval += INTERVAL_SECONDS;
                } else if (!error.equals("authorization_pending")) {
                    return granted(response);
                }
            } catch (IOException e) {
                if (++failures == FAILED_POLLS_MAX) {
                    throw e;
                }
            }
        }
        throw CliException.refused("UNAUTHENTICATED: the code expired before it was confirmed");
    }

    OidcTokens refresh(OidcTokens tokens, long nowMillis) throws IOException {
        if (tokens.refreshToken().isEmpty()) {
            throw new IOException("the issuer gave no refresh token");
        }
        JsonNode response = send(
                "token_endpoint",
                Map.of("client_id", clientId, "grant_type", "refresh_token", "refresh_token", tokens.refreshToken()));
        return OidcTokens.of(response, tokens.refreshToken(), nowMillis);
    }

    /** Revokes the refresh token, if there is one. */
    public void revoke(OidcTokens tokens) throws IOException {
        if (!tokens.refreshToken().isEmpty()) {
            send(
                    "revocation_endpoint",
                    Map.of("client_id", clientId, "token_type_hint", "refresh_token", "token", tokens.refreshToken()));
        }
    }

    private JsonNode send(String endpoint, Map<String, String> form) throws IOException {
        JsonNode response = provider.post(provider.endpoint(endpoint), form);
        if (response.has("error")) {
            // The description may quote the token.
            throw new IOException(refusal(response));
        }
        return response;
    }

    private JsonNode granted(JsonNode response) {
        if (response.has("error")) {
            String description = printable(response.path("error_description").asText());
            throw CliException.refused(
                    "UNAUTHENTICATED: " + refusal(response) + (description.isEmpty() ? "" : ": " + description));
        }
        return response;
    }

    private String refusal(JsonNode response) {
        return provider.issuer() + " answered "
                + printable(response.path("error").asText());
    }

    private static String printable(String text) {
        return text.replaceAll("[^ -~]", "?");
    }
}
