package io.surestate.agent.telemetry;

import io.surestate.tls.Certificates;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Finds that the agent's certificate needs renewing, for the node condition {@code certificate}. Pure. */
public final class CertificateCheck {
    private static final Duration NOTICE = Duration.ofDays(30);

    private CertificateCheck() {}

    /** Returns the problem of the first to expire on a certification path, which begins with the agent's certificate. */
    public static String problem(List<X509Certificate> path, Instant now) {
        return path.stream()
                .filter(link -> isDue(link.getNotBefore().toInstant(), Certificates.expiry(link), now))
                .min(Comparator.comparing(Certificates::expiry))
                .map(link -> (link.equals(path.get(0))
                                ? "the agent's certificate"
                                : "the issuing " + Certificates.describe(link))
                        + " expires at " + Certificates.expiry(link))
                .orElse("");
    }

    /** A short-lived certificate is reported only in the last tenth of its life. */
    static boolean isDue(Instant notBefore, Instant notAfter, Instant now) {
        Duration notice = Collections.min(
                List.of(NOTICE, Duration.between(notBefore, notAfter).dividedBy(10)));
        return now.plus(notice).isAfter(notAfter);
    }
}
