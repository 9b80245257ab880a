package io.surestate.server.subsystem.monitoring;

import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.tls.Certificates;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsException;
import io.surestate.tls.TlsStore;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Reads the metrics of a server's certificates. */
public final class TlsMetrics {
    private TlsMetrics() {}

    public static void sample(TlsStore store, Samples samples) {
        samples.add(Metric.CERTIFICATE_EXPIRY, firstExpiry(store.key().stream().flatMap(key -> key.chain().stream())));
        samples.add(Metric.CA_EXPIRY, firstExpiry(store.authorities().stream()));
        samples.add(Metric.AUTHORITIES, store.authorities().size());
        samples.flag(Metric.TLS_RELOAD_FAILED, store.reloadProblem().isPresent());
    }

    /** Adds the files of authorities for other services. A file may be a bundle of unrelated ones, so its last expiry counts. */
    public static void sampleAuthorityFiles(List<Path> files, Samples samples) {
        for (Path file : files) {
            try {
                Pem.certificates(file)
                        .forEach(authority -> samples.raise(
                                Metric.CREDENTIAL_EXPIRY,
                                (double) Certificates.expiry(authority).getEpochSecond(),
                                "authority",
                                file.toString()));
            } catch (TlsException unreadable) {
                // The client of that service reports it.
            }
        }
    }

    private static double firstExpiry(Stream<X509Certificate> certificates) {
        return certificates
                .map(Certificates::expiry)
                .mapToDouble(Instant::getEpochSecond)
                .min()
                .orElse(0);
    }
}
