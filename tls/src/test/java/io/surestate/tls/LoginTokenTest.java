package io.surestate.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoginTokenTest {
    private static final Instant EXPIRES = Instant.ofEpochMilli(1_234_567);

    private final CertificateAuthority.Validity valid =
            CertificateAuthority.Validity.from(Instant.now(), Duration.ofDays(1));
    private final CertificateAuthority authority = CertificateAuthority.create(valid);
    private final CertifiedKey host = authority.issue("CN=login-1,O=login", List.of(), valid);

    private LoginToken verify(String token) throws GeneralSecurityException {
        return LoginToken.verify(token, authority.signer().chain());
    }

    @Test
    void carriesTheAccountAndItsGroupsInOrder() throws GeneralSecurityException {
        assertThat(verify(LoginToken.issue("jd@ad.example.org", List.of("domain users", "b"), EXPIRES, host)))
                .isEqualTo(new LoginToken(
                        "jd@ad.example.org",
                        List.of(LoginToken.digest("domain users"), LoginToken.digest("b")),
                        EXPIRES,
                        host.certificate()));
    }

    @Test
    void theMostGroupsFitIntoAHeader() throws GeneralSecurityException {
        List<String> groups = IntStream.range(0, LoginToken.GROUPS_MAX)
                .mapToObj(i -> "a long name of a group " + i)
                .toList();
        String token = LoginToken.issue("a", groups, EXPIRES, host);

        assertThat(token).hasSizeLessThan(13 << 10);
        assertThat(verify(token).groups()).hasSameSizeAs(groups);
    }

    @Test
    void theClaimsOfOneTokenDoNotPassWithTheSignatureOfAnother() throws GeneralSecurityException {
        String alice = LoginToken.issue("alice", List.of(), EXPIRES, host);
        String bob = LoginToken.issue("bob", List.of(), EXPIRES, host);
        String forged = alice.substring(0, alice.indexOf('.')) + bob.substring(bob.indexOf('.'));

        assertThatThrownBy(() -> verify(forged)).hasMessageContaining("wrong signature");
    }

    @Test
    void refusesAForeignOrExpiredCertificate() {
        CertifiedKey foreign = CertificateAuthority.create(valid).issue("CN=login-1,O=login", List.of(), valid);
        CertifiedKey expired = authority.issue(
                "CN=login-1,O=login",
                List.of(),
                CertificateAuthority.Validity.from(Instant.now().minus(Duration.ofDays(2)), Duration.ofDays(1)));
        CertifiedKey borrowed = new CertifiedKey(host.chain(), foreign.key());

        assertThatThrownBy(() -> verify(LoginToken.issue("a", List.of(), EXPIRES, foreign)))
                .hasMessageContaining("unknown authority");
        assertThatThrownBy(() -> verify(LoginToken.issue("a", List.of(), EXPIRES, expired)))
                .hasMessageContaining("expired");
        assertThatThrownBy(() -> verify(LoginToken.issue("a", List.of(), EXPIRES, borrowed)))
                .hasMessageContaining("wrong signature");
    }

    @Test
    void refusesEveryTruncationAndEmptyParts() throws GeneralSecurityException {
        String token = LoginToken.issue("a", List.of("g"), EXPIRES, host);
        Stream.concat(
                        IntStream.range(0, token.length()).mapToObj(end -> token.substring(0, end)),
                        Stream.of("ssu_..", token + ".", token.repeat(100)))
                .forEach(broken ->
                        assertThatThrownBy(() -> verify(broken)).isInstanceOf(GeneralSecurityException.class));
    }
}
