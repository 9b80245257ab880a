package io.surestate.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates in use, and the files from which they are reloaded. Unusable files throw {@link TlsException} at
 * first; later they leave the previous certificates in use. Thread-safe.
 */
public final class TlsStore {
    /** How often the files should be checked. */
    public static final long RELOAD_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(TlsStore.class);

    private final List<Path> files;
    private final Supplier<TlsMaterial> reader;
    private List<String> contents;
    private volatile TlsMaterial current;
    private volatile String reloadProblem = "";

    private TlsStore(List<Path> files, Supplier<TlsMaterial> reader) {
        this.files = files;
        this.reader = reader;
        contents = contents();
        current = reader.get();
    }

    /** For a client without a certificate. */
    public static TlsStore trusting(Path ca) {
        return new TlsStore(List.of(ca), () -> new TlsMaterial(Pem.certificates(ca), Optional.empty()));
    }

    /** As above, with authorities that do not come from a file. */
    public static TlsStore trusting(List<X509Certificate> authorities) {
        return new TlsStore(List.of(), () -> new TlsMaterial(authorities, Optional.empty()));
    }

    /** For a client; its certificate is for the servers to judge. */
    public static TlsStore ofClient(TlsFiles files) {
        return checked(files, material -> Optional.empty());
    }

    /** For an agent, whose certificate must be from an authority that it trusts. */
    public static TlsStore ofAgent(TlsFiles files) {
        return checked(files, TlsMaterial::issuerProblem);
    }

    /** For a server, whose certificate must also carry its id and role. */
    public static TlsStore ofServer(TlsFiles files, String serverId) {
        return checked(files, material -> {
            X509Certificate own = material.own().orElseThrow().certificate();
            return Certificates.isServer(own)
                            && Certificates.attribute(own, "CN").equals(Optional.of(serverId))
                    ? material.issuerProblem()
                    : Optional.of(Certificates.describe(own) + " is not this server's (expected: CN=" + serverId
                            + ",O=server)");
        });
    }

    private static TlsStore checked(TlsFiles files, Function<TlsMaterial, Optional<String>> check) {
        return new TlsStore(List.of(files.ca(), files.cert(), files.key()), () -> {
            TlsMaterial material = new TlsMaterial(
                    Pem.certificates(files.ca()), Optional.of(CertifiedKey.read(files.cert(), files.key())));
            check.apply(material).ifPresent(problem -> {
                throw new TlsException(files.cert() + ": " + problem);
            });
            return material;
        });
    }

    /** Uses the files if they have changed and are usable. Each problem is logged once. */
    public synchronized void reload() {
        try {
            List<String> found = contents();
            if (!found.equals(contents)) {
                replace(reader.get());
                contents = found;
            }
            reloadProblem = "";
        } catch (TlsException unusable) {
            String problem = String.valueOf(unusable.getMessage());
            if (!problem.equals(reloadProblem)) {
                LOG.warn("TLS reload failed, keeping the previous certificates: {}", problem);
            }
            reloadProblem = problem;
        }
    }

    private void replace(TlsMaterial next) {
        Instant now = Instant.now();
        Optional<String> invalid = next.validityProblem(now);
        if (invalid.isPresent() && current.validityProblem(now).isEmpty()) {
            throw new TlsException(invalid.get());
        }
        current = next;
        LOG.info("TLS reloaded: {}", next);
    }

    private List<String> contents() {
        return files.stream().map(Pem::read).toList();
    }

    TlsMaterial current() {
        return current;
    }

    /** Why the last reload left the previous certificates in use. */
    public Optional<String> reloadProblem() {
        return Optional.of(reloadProblem).filter(problem -> !problem.isEmpty());
    }

    public Optional<X509Certificate> certificate() {
        return current.own().map(CertifiedKey::certificate);
    }

    public Optional<CertifiedKey> key() {
        return current.own();
    }

    public List<X509Certificate> authorities() {
        return current.authorities();
    }

    @Override
    public String toString() {
        return current.toString();
    }
}
