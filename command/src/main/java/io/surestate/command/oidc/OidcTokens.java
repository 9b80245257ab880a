package io.surestate.command.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Holds the tokens of a login.
 *
 * @param refreshToken is empty if the provider issued none
 * @param obtainedMillis is a time of the local clock, which is never compared with the provider's
 */
public record OidcTokens(String idToken, String refreshToken, long obtainedMillis, long lifetimeMillis) {
    public OidcTokens {
        Objects.requireNonNull(idToken);
        Objects.requireNonNull(refreshToken);
    }

    static OidcTokens of(JsonNode response, String previousRefreshToken, long nowMillis) throws IOException {
        String idToken = response.path("id_token").asText();
        return new OidcTokens(
                idToken,
                response.path("refresh_token").asText(previousRefreshToken),
                nowMillis,
                lifetimeMillis(idToken));
    }

    /** Reads the token's lifetime without verifying it, since the servers check the token. */
    private static long lifetimeMillis(String idToken) throws IOException {
        try {
            JsonNode claims = new ObjectMapper().readTree(Base64.getUrlDecoder().decode(idToken.split("\\.", -1)[1]));
            return TimeUnit.SECONDS.toMillis(
                    claims.required("exp").asLong() - claims.required("iat").asLong());
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException(
                    "id_token: missing or malformed (expected: a JWT with iat and exp, for the scope openid)");
        }
    }

    /** Returns whether three quarters of the lifetime have passed, or the clock was set back. */
    boolean needsRefresh(long nowMillis) {
        return nowMillis < obtainedMillis || nowMillis - obtainedMillis >= lifetimeMillis / 4 * 3;
    }

    boolean isExpired(long nowMillis) {
        return nowMillis - obtainedMillis >= lifetimeMillis;
    }

    /** Leaves out the tokens. */
    @Override
    public String toString() {
        return "OidcTokens[obtained " + obtainedMillis + "]";
    }
}
