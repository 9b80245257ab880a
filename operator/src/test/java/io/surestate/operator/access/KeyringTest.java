package io.surestate.operator.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertificateAuthority.Validity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyringTest {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    private static final List<String> HOSTS = List.of("a.example", "127.0.0.1", "2001:db8::1");

    private final CertificateAuthority authority = authority();
    private final Map<String, String> issued = files(Map.of(), authority, 0, HOSTS);

    @Test
    void renewsAfterTwoThirdsOfTheLifetime() {
        assertThat(files(issued, authority, 59, HOSTS)).isEqualTo(issued);
        assertThat(files(issued, authority, 61, HOSTS).get("s.pem")).isNotEqualTo(issued.get("s.pem"));
    }

    @Test
    void replacesACertificateOfAnotherAuthorityOrOtherHostsOrWithoutItsKey() {
        assertThat(List.of(
                        files(issued, authority(), 0, HOSTS),
                        files(issued, authority, 0, List.of("b.example")),
                        files(Map.of("s.pem", issued.get("s.pem"), "s.key", "garbage"), authority, 0, HOSTS)))
                .allSatisfy(files -> assertThat(files.get("s.pem")).isNotEqualTo(issued.get("s.pem")));
    }

    private static Map<String, String> files(
            Map<String, String> present, CertificateAuthority by, int day, List<String> hosts) {
        return new Keyring(present, by, Duration.ofDays(90), START.plus(Duration.ofDays(day)))
                .certify("s", "s", "server", hosts)
                .files();
    }

    private static CertificateAuthority authority() {
        return CertificateAuthority.create(Validity.from(START, Duration.ofDays(3650)));
    }
}
