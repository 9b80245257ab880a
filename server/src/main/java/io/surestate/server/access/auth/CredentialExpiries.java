package io.surestate.server.access.auth;

import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.Identity;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.tls.Certificates;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Knows when the credentials of others expire. Tokens and the authorities of peer regions are in the state. Certificates are not,
 * so it remembers the one that each client and login host has presented last. Servers and agents watch their own. Thread-safe.
 */
final class CredentialExpiries {
    private static final String TOKEN = "token";
    private static final int REPORTED_MAX = 100;

    /** An expired token or certificate is reported for so long, and then counts as abandoned. */
    private static final long EXPIRED_MILLIS_MAX = Duration.ofDays(7).toMillis();

    private record Holder(String kind, String name) {}

    private final Map<Holder, Identity> presented = new ConcurrentHashMap<>();

    /**
     * Takes the identity in a verified token or certificate.
     *
     * @param chain is that of the connection, or empty if the identity is from a token
     */
    void presented(Identity caller, List<X509Certificate> chain) {
        String kind = kind(caller);
        if (!kind.isEmpty()) {
            Holder holder = new Holder(kind, caller.getPrincipal().replace("login:", ""));
            Identity known = presented.get(holder);
            long expires =
                    Certificates.firstExpiry(chain).map(Instant::toEpochMilli).orElse(caller.getExpiresMillis());
            // A login token does not override what the host's own connection has shown of its intermediates.
            boolean saysLess = chain.isEmpty() && !kind.equals(TOKEN);
            if (known == null
                    || !known.getCredentialId().equals(caller.getCredentialId())
                    || (!saysLess && known.getExpiresMillis() != expires)) {
                presented.put(
                        holder, caller.toBuilder().setExpiresMillis(expires).build());
            }
        }
    }

    private static String kind(Identity caller) {
        if (caller.getMethod() != AuthMethod.AUTH_METHOD_CERTIFICATE) {
            return caller.getMethod() == AuthMethod.AUTH_METHOD_TOKEN && caller.getExpiresMillis() != 0 ? TOKEN : "";
        }
        return switch (caller.getRole()) {
            case ROLE_SERVER, ROLE_AGENT -> "";
            case ROLE_LOGIN -> "login";
            default -> "client";
        };
    }

    /** Of several tokens of one name, the one in use counts, or else the one that lasts longest. */
    void sample(ClusterState state, Predicate<Identity> isRevoked, long nowMillis, Samples samples) {
        long oldest = nowMillis - EXPIRED_MILLIS_MAX;
        presented.values().removeIf(caller -> caller.getExpiresMillis() < oldest || isRevoked.test(caller));
        Map<Holder, Long> expiries = new HashMap<>();
        state.tokens().stream()
                .filter(token -> !token.getRevoked())
                .forEach(token ->
                        expiries.merge(new Holder(TOKEN, token.getName()), token.getExpiresMillis(), Math::max));
        presented.forEach((holder, caller) -> expiries.put(holder, caller.getExpiresMillis()));
        expiries.values().removeIf(expires -> expires < oldest);
        ResourceKinds.REGION
                .in(state)
                .forEach(
                        (name, region) -> expiries.put(new Holder("region", name), firstExpiry(region.getAuthority())));
        expiries.entrySet().stream()
                .filter(entry -> entry.getValue() != 0)
                .collect(Collectors.groupingBy(entry -> entry.getKey().kind()))
                .values()
                .stream()
                .flatMap(ofKind ->
                        ofKind.stream().sorted(Map.Entry.comparingByValue()).limit(REPORTED_MAX))
                .forEach(entry -> samples.add(
                        Metric.CREDENTIAL_EXPIRY,
                        entry.getValue() / 1_000.0,
                        entry.getKey().kind(),
                        entry.getKey().name()));
    }

    /** Returns 0 for a region without an authority. */
    private static long firstExpiry(String pem) {
        try {
            return Certificates.firstExpiry(Pem.certificates("authority", pem))
                    .orElseThrow()
                    .toEpochMilli();
        } catch (TlsException none) {
            return 0;
        }
    }
}
