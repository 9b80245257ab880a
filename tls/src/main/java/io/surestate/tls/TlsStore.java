package io.surestate.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
    private volatile boolean hasReloader;
    private final AtomicBoolean connectionFailed = new AtomicBoolean();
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

    /** Uses the files if they have changed and are usable, unless a {@link CertificateReloader} decides that. */
    public void reload() {
        if (!hasReloader) {
            reload(this::use);
        }
    }

    /** Passes changed files to {@code adopt}, which may throw {@link TlsException}. Each problem is logged once. */
    synchronized void reload(Consumer<TlsMaterial> adopt) {
        try {
            List<String> found = contents();
            if (!found.equals(contents)) {
                // A part of the files may be adopted, so the previous files count as a change from now on.
                contents = List.of();
                TlsMaterial next = reader.get();
                requireValid(next);
                adopt.accept(next);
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

    private void requireValid(TlsMaterial next) {
        Instant now = Instant.now();
        Optional<String> invalid = next.validityProblem(now);
        if (invalid.isPresent() && current.validityProblem(now).isEmpty()) {
            throw new TlsException(invalid.get());
        }
    }

    void use(TlsMaterial next) {
        if (!next.equals(current)) {
            current = next;
            LOG.info("TLS reloaded: {}", next);
        }
    }

    void leaveToReloader() {
        hasReloader = true;
    }

    void recordConnectionFailure() {
        connectionFailed.set(true);
    }

    /** Returns whether a connection has failed since the last call. */
    boolean takeConnectionFailure() {
        return connectionFailed.getAndSet(false);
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

    /** Returns the certificate, its intermediates, and the longest-lived of the trusted authorities that have signed one of them. */
    public List<X509Certificate> certificationPath() {
        TlsMaterial material = current;
        return Stream.concat(material.own().stream().flatMap(key -> key.chain().stream()), material.anchor().stream())
                .toList();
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
