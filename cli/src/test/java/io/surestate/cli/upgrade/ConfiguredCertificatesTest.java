package io.surestate.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfiguredCertificatesTest {
    @Test
    void namesTheFirstFileThatIsMissing(@TempDir Path directory) throws IOException {
        Path config = Files.writeString(directory.resolve("s.yaml"), "serverId: s\nlaterKey: 1\n");
        assertThat(ConfiguredCertificates.problem(config)).isEmpty();

        var valid = CertificateAuthority.Validity.from(Instant.now(), Duration.ofDays(1));
        CertificateAuthority ca = CertificateAuthority.create(valid);
        Files.writeString(directory.resolve("ca"), Pem.encode(ca.signer().chain()));
        Files.writeString(config, "serverId: s\ntls: {ca: ca, cert: own, key: own}\n");
        assertThat(ConfiguredCertificates.problem(config).orElseThrow()).contains("own: no such file");

        CertifiedKey own = ca.issue("CN=s,O=server", List.of(), valid);
        Files.writeString(directory.resolve("own"), Pem.encode(own.chain()) + Pem.encode(own.key()));
        assertThat(ConfiguredCertificates.problem(config)).isEmpty();
    }
}
