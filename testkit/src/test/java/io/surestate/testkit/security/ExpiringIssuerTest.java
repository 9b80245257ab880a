package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.telemetry.CertificateCheck;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.server.subsystem.monitoring.TlsMetrics;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives a host a certificate that outlives its issuer. */
class ExpiringIssuerTest {
    @Test
    void theIssuerCountsForServersAgentsAndFiles(@TempDir Path directory) throws IOException {
        Instant now = Instant.now();
        Instant end = now.plus(Duration.ofDays(3));
        CertificateAuthority issuer =
                CertificateAuthority.create(new CertificateAuthority.Validity(Instant.EPOCH, end));
        CertifiedKey own = issuer.issue("CN=n1,O=agent", List.of(), TestPki.valid());
        Path ca = Files.writeString(
                directory.resolve("ca"), Pem.encode(issuer.signer().chain()));
        Path cert = Files.writeString(directory.resolve("cert"), Pem.encode(own.key()) + Pem.encode(own.chain()));
        TlsStore store = TlsStore.ofAgent(new TlsFiles(ca, cert, cert));
        assertThat(CertificateCheck.problem(store.certificationPath(), now))
                .startsWith("the issuing certificate CN=Surestate CA");

        Files.writeString(cert, Files.readString(ca), StandardOpenOption.APPEND);
        store.reload();
        Samples samples = new Samples();
        TlsMetrics.sample(store, samples);
        TlsMetrics.sampleAuthorityFiles(List.of(ca, directory.resolve("absent")), samples);

        assertThat(samples.value(Metric.CERTIFICATE_EXPIRY)).isEqualTo((double) end.getEpochSecond());
        assertThat(samples.series(Metric.CREDENTIAL_EXPIRY))
                .isEqualTo(Map.of(List.of("authority", ca.toString()), (double) end.getEpochSecond()));
    }
}
