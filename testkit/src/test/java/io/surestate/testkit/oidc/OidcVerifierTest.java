package io.surestate.testkit.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.server.access.oidc.OidcIssuer;
import io.surestate.server.access.oidc.OidcVerifier;
import io.surestate.server.error.Refused;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class OidcVerifierTest {
    private static SigningServer issuer;

    private final Instant start = Instant.parse("2026-01-01T00:00:00Z");
    private volatile Instant now = start;
    private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    private OidcVerifier verifier = new OidcVerifier(List.of(issuer.config()), HttpsProxy.UNSET, clock);

    @BeforeAll
    static void startIssuer(@TempDir Path directory) throws Exception {
        issuer = new SigningServer(directory);
    }

    @AfterAll
    static void stopIssuer() {
        issuer.close();
    }

    @AfterEach
    void reset() {
        verifier.close();
        issuer.reset();
    }

    private String token() {
        return issuer.sign(issuer.claims(now));
    }

    private String token(String claim, Object value) {
        return issuer.sign(issuer.claims(now).claim(claim, value));
    }

    private Identity accepted(String jwt) {
        return verifier.verify(jwt).join();
    }

    private void refused(String jwt, String message) {
        fails(jwt, ErrorCode.ERROR_CODE_UNAUTHENTICATED, message);
    }

    private void unavailable(String jwt) {
        fails(jwt, ErrorCode.ERROR_CODE_UNAVAILABLE, issuer.url());
    }

    private void fails(String jwt, ErrorCode code, String message) {
        Throwable failure =
                verifier.verify(jwt).handle((identity, thrown) -> thrown).join();
        assertThat(failure)
                .hasMessageContaining(message)
                .hasMessageNotContaining("eyJ")
                .isInstanceOfSatisfying(
                        Refused.class,
                        refusal -> assertThat(refusal.detail().getCode()).isEqualTo(code));
    }

    @Test
    void grantsTheFirstMatchingBinding() {
        assertThat(accepted(token()))
                .extracting(Identity::getPrincipal, Identity::getRole, Identity::getTenant)
                .containsExactly("oidc:alice@example.com", Role.ROLE_USER, "research");
        assertThat(accepted(token("groups", List.of("ml", "ops"))).getRole()).isEqualTo(Role.ROLE_ADMIN);
        assertThat(accepted(token("groups", "ops")).getRole()).isEqualTo(Role.ROLE_ADMIN);
        refused(token("groups", "devops"), "grants no role");
        refused(token("groups", null), "grants no role");
    }

    @Test
    void refusesUnsignedSymmetricHugeAndForeignTokensWithoutAnyRequest() throws JOSEException {
        JWTClaimsSet claims = issuer.claims(now).build();
        SignedJWT hmac = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims);
        hmac.sign(new MACSigner(issuer.publicKey().toRSAKey().toPublicKey().getEncoded()));
        int before = issuer.requests();

        refused(new PlainJWT(claims).serialize(), "unsigned");
        refused(hmac.serialize(), "alg: \"HS256\"");
        refused(token("iss", issuer.url() + "/other"), "iss: ");
        refused(token("padding", "x".repeat(1 << 20)), "length: ");
        assertThat(issuer.requests()).isEqualTo(before);
    }

    @Test
    void refusesCutAndAlteredTokensWithOneFetch() {
        String jwt = token();
        for (int length = 0; length < jwt.length(); length++) {
            refused(jwt.substring(0, length), "OIDC token");
        }
        String admin = token("groups", "ops");
        refused(admin.substring(0, admin.lastIndexOf('.')) + jwt.substring(jwt.lastIndexOf('.')), "signature");
        assertThat(issuer.requests()).as("discovery and keys").isEqualTo(2);
    }

    @Test
    void refusesBadClaims() {
        refused(token("aud", "other"), "aud: \"other\" (expected: surestate)");
        refused(token("aud", null), "aud: empty");
        refused(token("exp", null), "exp: missing");
        refused(token("email_verified", false), "email_verified");
        refused(token("email_verified", "false"), "email_verified");
        for (Object name : List.of("", "a\nb", "a b", "x".repeat(256), 7)) {
            refused(token("email", name), "printable");
        }
    }

    @Test
    void acceptsWhatCompanyProvidersSend() {
        assertThat(accepted(token("email_verified", null)).getPrincipal()).isEqualTo("oidc:alice@example.com");
        assertThat(accepted(token("email", "x".repeat(255))).getPrincipal()).hasSize(260);
    }

    @Test
    void canInsistOnAVerifiedAddress() {
        verifier.close();
        OidcIssuer strict = new OidcIssuer(
                issuer.url(),
                SigningServer.AUDIENCE,
                issuer.ca().toString(),
                "email",
                true,
                "",
                "",
                issuer.config().bindings());
        verifier = new OidcVerifier(List.of(strict), HttpsProxy.UNSET, clock);
        accepted(token());
        refused(token("email_verified", null), "email_verified");
    }

    @Test
    void fetchesKeysThroughTheProxyUnlessTheProviderIsExempt() throws IOException {
        try (TunnelProxy proxy = new TunnelProxy(issuer.url(), "")) {
            for (String exempt : List.of("127.0.0.0/8", "example.com")) {
                assertThat(proxy.tunnels()).isZero();
                verifier.close();
                verifier = new OidcVerifier(
                        List.of(issuer.config()),
                        HttpsProxy.of(Map.of("HTTPS_PROXY", proxy.address(), "NO_PROXY", exempt)),
                        clock);
                accepted(token());
            }
            assertThat(proxy.tunnels()).isPositive();
        }
    }

    @Test
    void namesGroupOverageAsTheCause() {
        refused(
                issuer.sign(issuer.claims(now).claim("groups", null).claim("_claim_names", Map.of("groups", "src1"))),
                "group overage");
        refused(issuer.sign(issuer.claims(now).claim("groups", null).claim("hasgroups", true)), "group overage");
        refused(
                issuer.sign(issuer.claims(now).claim("groups", null).claim("_claim_names", Map.of("address", "src1"))),
                "grants no role");
    }

    @Test
    void toleratesAMinuteOfClockSkewAlsoForCachedTokens() {
        accepted(token("nbf", now.getEpochSecond() + 60));
        refused(token("nbf", now.getEpochSecond() + 61), "not valid before");
        String jwt = token("exp", now.getEpochSecond() - 59);
        accepted(jwt);
        now = start.plusSeconds(1);
        refused(jwt, "expired at 2025-12-31T23:59:01Z");
    }

    @Test
    void followsKeyRotation() throws JOSEException {
        String old = token();
        accepted(old);
        issuer.rotateKey();
        now = start.plusSeconds(6);
        accepted(token());
        refused(old, "signature");
    }

    @Test
    void recoversAfterTheClockWasTwoYearsAhead() throws JOSEException {
        String jwt = token();
        accepted(jwt);
        now = start.plus(Duration.ofDays(730));
        refused(jwt, "expired");
        String future = token();
        accepted(future);

        now = start.plusSeconds(600);
        accepted(jwt);
        refused(future, "not valid before");
        issuer.rotateKey();
        now = start.plusSeconds(606);
        accepted(token());
    }

    @Test
    void usesKnownKeysForAnHourOfOutage() {
        accepted(token());
        issuer.route("/keys", form -> Map.of("error", "down"));
        now = start.plusSeconds(3_600);
        accepted(token());
        now = start.plusSeconds(3_601);
        unavailable(token());
        issuer.reset();
        now = start.plusSeconds(3_610);
        accepted(token());
    }

    @Test
    void aHangingIssuerHoldsABoundedNumberOfCallsAndNoneWithAKnownKey() throws JOSEException {
        accepted(token());
        String known = token();
        CompletableFuture<Map<String, ?>> answer = new CompletableFuture<>();
        issuer.route("/keys", form -> answer.join());
        issuer.rotateKey();
        now = start.plusSeconds(6);
        String unknown = token();
        CompletableFuture<Identity> waiting = verifier.verify(unknown);
        try {
            accepted(known);
            CompletableFuture<?>[] calls =
                    Stream.generate(() -> verifier.verify(unknown)).limit(3_000).toArray(CompletableFuture<?>[]::new);
            assertThat(calls).anyMatch(CompletableFuture::isCompletedExceptionally);
        } finally {
            answer.complete(Map.of("error", "down"));
        }
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(Refused.class);
    }

    @Test
    void distrustsBadDiscoveryDocumentsAndCertificates() {
        String keys = issuer.url() + "/keys";
        for (Map<String, String> document : List.of(
                Map.of("issuer", issuer.url() + "/other", "jwks_uri", keys),
                Map.of("issuer", issuer.url(), "jwks_uri", keys.replace("https", "http")),
                Map.of("issuer", issuer.url(), "jwks_uri", keys, "padding", "x".repeat(1 << 20)))) {
            issuer.route(SigningServer.DISCOVERY, form -> document);
            now = clock.instant().plusSeconds(6);
            unavailable(token());
        }
        reset();
        verifier = new OidcVerifier(List.of(config(issuer.url(), "")), HttpsProxy.UNSET, clock);
        unavailable(token());
    }

    private static OidcIssuer config(String url, String prefix) {
        return new OidcIssuer(
                url,
                SigningServer.AUDIENCE,
                "",
                "",
                false,
                prefix,
                "",
                issuer.config().bindings());
    }

    @Test
    void aBindingWithoutARoleMakesMembers() {
        assertThat(new OidcIssuer.Binding("g", null, "research").role()).isEqualTo("member");
        assertThatThrownBy(() -> new OidcIssuer.Binding("g", null, "")).hasMessageContaining("tenant: absent");
    }

    @Test
    void refusesUnsafeConfiguration() {
        for (String role : List.of("agent", "server", "root", "user")) {
            assertThatThrownBy(() -> new OidcIssuer.Binding("g", role, ""))
                    .hasMessageStartingWith("auth.oidc.bindings.");
        }
        for (String prefix : List.of("node:", "server:", "job:", "sso")) {
            assertThatThrownBy(() -> config(issuer.url(), prefix)).hasMessageContaining("principalPrefix");
        }
        assertThatThrownBy(() -> config(issuer.url().replace("https", "http"), ""))
                .hasMessageContaining("an https URL");
        assertThatThrownBy(() -> OidcIssuer.requireDistinct(List.of(issuer.config(), config(issuer.url() + "/b", ""))))
                .hasMessageContaining("a different prefix");
    }
}
