package io.surestate.cli.setup;

import io.surestate.command.CliException;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.Certificates;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The authority of a cluster directory: issues and renews certificates, and replaces itself in three steps, each of
 * which can be repeated after an interruption. Not thread-safe.
 */
final class Issuer {
    private static final Duration VALIDITY = Duration.ofDays(10 * 365);

    private final Path bundle;
    /** Each key file holds its certificate too, so that one rename switches authorities. */
    private final Path currentKey;

    private final Path nextKey;
    private final InstantSource time;
    private @Nullable CertifiedKey signer;

    Issuer(Path root, InstantSource time) {
        bundle = root.resolve("ca.pem");
        currentKey = root.resolve("ca.key");
        nextKey = root.resolve("ca-next.key");
        this.time = time;
    }

    /** The file with all trusted authorities. */
    Path bundle() {
        return bundle;
    }

    void create() {
        signer = generate(currentKey);
        trust(signer.chain(), List.of());
    }

    /** No certificate outlasts its authority. */
    X509Certificate issue(TlsFiles files, String subject, List<String> hosts, Duration length) {
        Instant now = time.instant();
        X509Certificate authority = signer().certificate();
        Certificates.validityProblem(authority, now).ifPresent(problem -> {
            throw CliException.refused("ILLEGAL_STATE: " + problem + "; see \"ssctl cluster rotate-ca\"");
        });
        if (!Pem.certificates(bundle).contains(authority)) {
            throw CliException.refused("ILLEGAL_STATE: " + currentKey
                    + " is of a retired or foreign authority (expected: the key of " + bundle + ")");
        }
        Duration capped = Collections.min(List.of(length, Duration.between(now, Certificates.expiry(authority))));
        CertifiedKey issued = new CertificateAuthority(signer())
                .issue(subject, hosts, CertificateAuthority.Validity.from(now, capped));
        PrivateFiles.write(files.ca(), Pem.encode(Pem.certificates(bundle)));
        PrivateFiles.write(files.key(), Pem.encode(issued.key()));
        PrivateFiles.write(files.cert(), Pem.encode(issued.chain()));
        return issued.certificate();
    }

    /** A new key and certificate with the same names, by default valid for as long as the old one was. */
    X509Certificate renew(TlsFiles files, Optional<Duration> length) {
        X509Certificate old = first(files.cert());
        Instant issuedAt = old.getNotBefore().toInstant().plus(CertificateAuthority.Validity.BACKDATING);
        return issue(
                files,
                old.getSubjectX500Principal().getName(),
                Certificates.hosts(old),
                length.orElse(Duration.between(issuedAt, Certificates.expiry(old))));
    }

    /** Step 1: everybody trusts a new authority too. */
    void startRotation(List<TlsFiles> issued) {
        if (!Files.exists(nextKey)) {
            require(!trustsAnother(), "a rotation is under way", "finish");
            generate(nextKey);
        }
        trust(List.of(first(currentKey), first(nextKey)), issued);
    }

    /** Step 2: the new authority signs from now on, and everybody gets a certificate from it. */
    void reissue(List<TlsFiles> issued) {
        require(trustsAnother(), "no rotation is under way", "start");
        if (Files.exists(nextKey)) {
            PrivateFiles.rename(nextKey, currentKey);
            signer = null;
        }
        issued.stream().filter(files -> !isCurrent(files)).forEach(files -> renew(files, Optional.empty()));
    }

    /** Step 3: nobody trusts the old authority. */
    void finishRotation(List<TlsFiles> issued) {
        require(trustsAnother(), "no rotation is under way", "start");
        require(
                !Files.exists(nextKey) && issued.stream().allMatch(this::isCurrent),
                "certificates of the old authority are still in use",
                "reissue");
        trust(signer().chain(), issued);
    }

    private boolean trustsAnother() {
        return Pem.certificates(bundle).size() > 1;
    }

    private boolean isCurrent(TlsFiles files) {
        return Certificates.isSignedBy(first(files.cert()), signer().certificate());
    }

    /** The bundle is written last: it records that the step is complete. */
    private void trust(List<X509Certificate> authorities, List<TlsFiles> issued) {
        String text = Pem.encode(authorities);
        issued.stream().map(TlsFiles::ca).distinct().forEach(copy -> PrivateFiles.write(copy, text));
        PrivateFiles.write(bundle, text);
    }

    private CertifiedKey generate(Path file) {
        CertifiedKey key = CertificateAuthority.create(CertificateAuthority.Validity.from(time.instant(), VALIDITY))
                .signer();
        PrivateFiles.write(file, Pem.encode(key.key()) + Pem.encode(key.chain()));
        return key;
    }

    private CertifiedKey signer() {
        if (signer == null) {
            signer = CertifiedKey.read(currentKey, currentKey);
        }
        return signer;
    }

    private static X509Certificate first(Path file) {
        return Pem.certificates(file).get(0);
    }

    private static void require(boolean condition, String problem, String step) {
        if (!condition) {
            throw CliException.refused(
                    "ILLEGAL_STATE: " + problem + " (expected: \"ssctl cluster rotate-ca " + step + "\" first)");
        }
    }
}
