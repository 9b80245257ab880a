package io.surestate.agent.telemetry;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** Finds that the agent's certificate needs renewing, for the node condition {@code certificate}. Pure. */
public final class CertificateCheck {
    private static final Duration NOTICE = Duration.ofDays(30);

    private CertificateCheck() {}

    /** Empty = none. A short-lived certificate is reported only in the last tenth of its life. */
    public static String problem(Instant notBefore, Instant notAfter, Instant now) {
        Duration notice = Collections.min(
                List.of(NOTICE, Duration.between(notBefore, notAfter).dividedBy(10)));
        return now.plus(notice).isAfter(notAfter) ? "the agent's certificate expires at " + notAfter : "";
    }
}
