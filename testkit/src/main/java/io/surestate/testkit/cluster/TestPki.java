package io.surestate.testkit.cluster;

import io.surestate.client.Credentials;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A certificate authority for tests, with its files in one directory. Thread-safe. */
public final class TestPki {
    private static final Duration VALID = Duration.ofDays(365);

    private final Path directory;
    private final CertificateAuthority authority = CertificateAuthority.create(valid());
    private final Map<String, TlsFiles> members = new ConcurrentHashMap<>();
    private final AtomicInteger issued = new AtomicInteger();

    public TestPki(Path directory) {
        this.directory = directory;
        write(ca(), Pem.encode(authority.signer().chain()));
    }

    /** From yesterday until a year from now. */
    public static CertificateAuthority.Validity valid() {
        return CertificateAuthority.Validity.from(Instant.now(), VALID);
    }

    public Path ca() {
        return directory.resolve("ca.pem");
    }

    /** A new certificate with any subject, such as {@code CN=alice,OU=vision,O=user}. */
    public TlsFiles issue(String subject, CertificateAuthority.Validity validity, String... hosts) {
        CertifiedKey key = authority.issue(subject, List.of(hosts), validity);
        int number = issued.incrementAndGet();
        TlsFiles files = new TlsFiles(ca(), directory.resolve(number + ".pem"), directory.resolve(number + ".key"));
        write(files.cert(), Pem.encode(key.chain()));
        write(files.key(), Pem.encode(key.key()));
        return files;
    }

    /** The files of a server, issued on first use. */
    public TlsFiles server(String id, String host) {
        return members.computeIfAbsent(
                "CN=" + id + ",O=server", subject -> issue(subject, valid(), host, "127.0.0.1", TestHosts.HERE));
    }

    /** The files of an agent, issued on first use. */
    public TlsFiles agent(String node) {
        return members.computeIfAbsent("CN=" + node + ",O=agent", subject -> issue(subject, valid()));
    }

    /** TLS without an identity. */
    public Credentials anonymous() {
        return Credentials.tls(ca());
    }

    public Credentials token(String token) {
        return anonymous().withToken(() -> token);
    }

    /** With a new client certificate. */
    public Credentials certificate(String subject) {
        return Credentials.tls(TlsStore.ofClient(issue(subject, valid())));
    }

    private void write(Path file, String text) {
        try {
            Files.createDirectories(directory);
            Files.writeString(file, text);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }
}
