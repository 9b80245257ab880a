package io.surestate.operator.access;

import com.google.common.net.InetAddresses;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertificateAuthority.Validity;
import io.surestate.tls.Certificates;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The files of one Secret, in which certificates are issued and renewed. Not thread-safe. */
public final class Keyring {
    /** The name of the certificate and key of a Secret that has only one pair. */
    public static final String CLIENT = "client";

    private static final int RENEW_AT_FRACTION = 3;

    private final Map<String, String> files;
    private final CertificateAuthority authority;
    private final Duration lifetime;
    private final Instant now;

    /** Starts from the present files, and adds the authority's certificate as {@code ca.pem}. */
    public Keyring(Map<String, String> present, CertificateAuthority authority, Duration lifetime, Instant now) {
        this.files = new TreeMap<>(present);
        this.authority = authority;
        this.lifetime = lifetime;
        this.now = now;
        files.put("ca.pem", Pem.encode(authority.signer().chain()));
    }

    /** Issues {@code FILE.pem} and {@code FILE.key}, unless they are good for another third of the lifetime. */
    public Keyring certify(String file, String name, String role, List<String> hosts) {
        if (!isGood(file, hosts)) {
            CertifiedKey issued =
                    authority.issue(CertificateAuthority.subject(name, role, ""), hosts, Validity.from(now, lifetime));
            files.put(file + ".pem", Pem.encode(issued.chain()));
            files.put(file + ".key", Pem.encode(issued.key()));
        }
        return this;
    }

    /** The files, to be changed in place. */
    public Map<String, String> files() {
        return files;
    }

    private boolean isGood(String file, List<String> hosts) {
        X509Certificate certificate;
        try {
            certificate = CertifiedKey.parse(
                            file, files.getOrDefault(file + ".pem", ""), files.getOrDefault(file + ".key", ""))
                    .certificate();
        } catch (TlsException unusable) {
            return false;
        }
        Duration left = Duration.between(now, Certificates.expiry(certificate));
        return Certificates.isSignedBy(certificate, authority.signer().certificate())
                && canonical(Certificates.hosts(certificate)).equals(canonical(hosts))
                && left.compareTo(lifetime.dividedBy(RENEW_AT_FRACTION)) > 0
                && left.compareTo(lifetime.multipliedBy(2)) < 0;
    }

    /** A certificate spells an IPv6 address in full. */
    private static Set<String> canonical(List<String> hosts) {
        return hosts.stream()
                .map(host -> InetAddresses.isInetAddress(host)
                        ? InetAddresses.toAddrString(InetAddresses.forString(host))
                        : host)
                .collect(Collectors.toSet());
    }
}
