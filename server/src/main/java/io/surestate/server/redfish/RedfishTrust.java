package io.surestate.server.redfish;

import io.surestate.api.Names;
import io.surestate.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that Redfish services may present. Without either part, the system's authorities decide.
 *
 * @param ca a file of authorities
 * @param fingerprints SHA-256 of each accepted certificate, in hexadecimal
 */
public record RedfishTrust(@Nullable Path ca, @Nullable List<String> fingerprints) {
    /** Why a configuration cannot use this for services at these URLs. */
    public Optional<String> problem(String section, Collection<String> urls) {
        if (fingerprints == null) {
            return Optional.empty();
        }
        String field = section + ".fingerprints";
        if (ca != null) {
            return Optional.of(field + ": beside ca (expected: only one of the two)");
        }
        if (urls.isEmpty() || !urls.stream().allMatch(url -> url.startsWith("https:"))) {
            return Optional.of(field + ": set (expected: only with https URLs of Redfish)");
        }
        if (fingerprints.isEmpty()) {
            return Optional.of(field + ": empty (expected: at least one)");
        }
        return fingerprints.stream()
                .map(String::valueOf)
                .filter(text -> !text.matches("\\p{XDigit}{2}(:?\\p{XDigit}{2}){31}"))
                .findFirst()
                .map(text -> Names.message(field, text, "a SHA-256 as 64 hexadecimal digits, with or without colons"));
    }

    SSLContext context() throws IOException {
        try {
            if (ca == null && fingerprints == null) {
                return SSLContext.getDefault();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers(), null);
            return context;
        } catch (GeneralSecurityException | RuntimeException unusable) {
            throw new IOException((ca == null ? "TLS" : ca) + ": " + unusable.getMessage(), unusable);
        }
    }

    private TrustManager[] managers() throws IOException, GeneralSecurityException {
        if (ca == null) {
            return new TrustManager[] {new PinnedCertificates(Objects.requireNonNull(fingerprints))};
        }
        KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
        roots.load(null, null);
        for (X509Certificate root : Pem.certificates(ca)) {
            roots.setCertificateEntry("root-" + roots.size(), root);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(roots);
        return trust.getTrustManagers();
    }
}
