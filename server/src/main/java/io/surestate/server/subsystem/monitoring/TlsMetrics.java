package io.surestate.server.subsystem.monitoring;

import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.tls.Certificates;
import io.surestate.tls.TlsStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.stream.Stream;

/** Reads the metrics of a server's certificates. */
public final class TlsMetrics {
    private TlsMetrics() {}

    public static void sample(TlsStore store, Samples samples) {
        samples.add(Metric.CERTIFICATE_EXPIRY, firstExpiry(store.certificate().stream()));
        samples.add(Metric.CA_EXPIRY, firstExpiry(store.authorities().stream()));
        samples.add(Metric.AUTHORITIES, store.authorities().size());
        samples.flag(Metric.TLS_RELOAD_FAILED, store.reloadProblem().isPresent());
    }

    private static double firstExpiry(Stream<X509Certificate> certificates) {
        return certificates
                .map(Certificates::expiry)
                .mapToDouble(Instant::getEpochSecond)
                .min()
                .orElse(0);
    }
}
